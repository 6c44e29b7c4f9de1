"""Network namespaces as hosts, for scripts that put something between a client and its nodes.

That takes root and the package iproute2."""
import contextlib
import subprocess
import sys


class Host(contextlib.AbstractContextManager):
    """A network namespace. It lasts as long as a process that waits for this one's end."""

    def __init__(self):
        self.holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"],
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if not self.holder.stdout.readline():
            sys.exit(f"{sys.argv[0]}: no network namespace could be made")
        self.enter = ["nsenter", "--net", "--target", str(self.holder.pid)]

    def __exit__(self, *_):
        self.holder.communicate()

    def run(self, script):
        subprocess.run([*self.enter, "sh", "-ec", script], check=True)

    def slow_down(self, device, megabits):
        self.run(f"tc qdisc add dev {device} root tbf rate {megabits}mbit burst 32k latency 50ms")


def join(nodes, client):
    """So that the client's 127.0.0.1 is that of the nodes, beyond the device `wire`."""
    nodes.run("ip link set lo up mtu 1500;"
              f"ip link add name wire type veth peer name wire netns {client.holder.pid}")
    for number, host in enumerate((nodes, client), 1):
        host.run(f"ip address add 10.0.0.{number}/24 dev wire; ip link set wire up;"
                 "echo 1 >/proc/sys/net/ipv4/conf/wire/route_localnet")
    client.run("ip route add default via 10.0.0.1")
