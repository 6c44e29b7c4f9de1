#!/usr/bin/env bash
# Same seed, same run, whatever compiled it: compares the event hashes of simulated runs between
# several builds of grey-sim. The first build runs them twice.
set -euo pipefail
usage='usage: tools/determinism.sh SEEDS JOBS GREY-SIM...'
seeds=${1:?$usage}
jobs=${2:?$usage}
shift 2

# Every kind of node, network and disk; a share of the seeds each. The longest first.
runs=("full wide" "full hostile" "full listing" "messages wide" "messages hostile" "messages expiry"
  "messages memory")
each=$(((seeds + ${#runs[@]} - 1) / ${#runs[@]}))

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# A line leaves whole, so that those of several runs do not mix.
hashes_of_run() {
  set -o pipefail
  local program=$1 each=$2 stack=$3 profile=$4
  "$program" --stack "$stack" --profile "$profile" --seeds "$each" --hashes |
    stdbuf -oL sed "s/^/--stack $stack --profile $profile --/"
}
export -f hashes_of_run

hashes() {
  printf '%s\n' "${runs[@]}" | xargs -L 1 -P "$jobs" bash -c 'hashes_of_run "$@"' - "$1" "$each" | sort
}

hashes "$1" >"$work/first"
for program in "$@"; do
  hashes "$program" >"$work/other"
  if ! diff "$work/first" "$work/other" >"$work/difference"; then
    echo "determinism: $1 (<) and $program (>) went different ways:" >&2
    head -n 20 "$work/difference" >&2
    exit 1
  fi
  echo "determinism: $(wc -l <"$work/other") runs of $program: the same events"
done
