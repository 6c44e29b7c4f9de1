/* What clients were told, and whether it can be explained.
 *
 * Operations are numbered from 1 to OPERATIONS; a write's value is its number, so that each value
 * has one author. The key begins with the value OLD, or ABSENT. After each answer the history must
 * be linearizable: some order of the operations, which respects who had ended before whom began,
 * explains every answer given so far. One that was not answered may have taken effect or not. */

#define ABSENT 0
#define OLD (OPERATIONS + 1)

mtype = { get, put, remove, cas, remove_if };

/* Constants of a scenario: set once, so they need no place in the state. */
hidden mtype kind_of[OPERATIONS + 2];
hidden byte expected_by[OPERATIONS + 2];
hidden byte value_before;

#define UNANSWERED 0
#define APPLIED 1
#define FAILED 2 /* it met something else than it expected */
#define NEVER 3  /* it had no effect and never will */
#define FOUND 4  /* a get: FOUND + value */

byte answer[OPERATIONS + 1];
byte ended_before[OPERATIONS + 1]; /* of operation i: bit j: j had ended when i began */
byte begun; /* bit i: operation i has begun */
byte asked; /* bit i: RESOLVE was asked about it, so that only that may answer */

#define BIT(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#ifndef VALUES_BEFORE
#define VALUES_BEFORE BIT(value_before)
#endif
#define IS_CONDITIONAL(i) (kind_of[i] == cas || kind_of[i] == remove_if)
#define VALUE_OF(operation) \
  ((kind_of[operation] == remove || kind_of[operation] == remove_if) -> ABSENT : (operation))

hidden byte reachable[16]; /* by set of operations done: the values possible then */
hidden byte done_, next_, after_, answered_;

inline begin() {
  printf("client %d: %e\n", me, kind_of[me]);
  begun = begun | BIT(me);
  for (next_ : 1 .. OPERATIONS) {
    if
    :: answer[next_] != UNANSWERED -> ended_before[me] = ended_before[me] | BIT(next_)
    :: else
    fi
  }
}

/* `told` is the answer. */
inline answer_client() {
  answer[me] = told;
  if
  :: told == APPLIED -> printf("client %d is told: applied\n", me)
  :: told == FAILED -> printf("client %d is told: failed\n", me)
  :: told == NEVER -> printf("client %d is told: never applied\n", me)
  :: told >= FOUND -> printf("client %d is told: value %d\n", me, told - FOUND)
  fi;
  check_history()
}

/* Values that operation `next_` may leave behind when it finds one of `values`. */
inline take_effect(values) {
  after_ = 0;
  if
  :: kind_of[next_] == get && answer[next_] >= FOUND ->
     after_ = values & BIT(answer[next_] - FOUND)
  :: kind_of[next_] == get && answer[next_] == UNANSWERED -> skip
  :: answer[next_] == NEVER -> after_ = values
  :: answer[next_] == FAILED -> after_ = values & ~BIT(expected_by[next_])
  :: kind_of[next_] != get && (answer[next_] == UNANSWERED || answer[next_] == APPLIED) ->
     if
     :: IS_CONDITIONAL(next_) && !HAS(values, expected_by[next_])
     :: else -> after_ = BIT(VALUE_OF(next_))
     fi
  fi
}

inline check_history() {
  d_step {
    answered_ = 0;
    for (next_ : 1 .. OPERATIONS) {
      if
      :: answer[next_] != UNANSWERED -> answered_ = answered_ | BIT(next_ - 1)
      :: else
      fi
    }
    for (done_ : 1 .. BIT(OPERATIONS) - 1) { reachable[done_] = 0 }
    reachable[0] = VALUES_BEFORE;
    for (done_ : 0 .. BIT(OPERATIONS) - 1) {
      if
      :: reachable[done_] != 0 ->
         if
         :: (done_ & answered_) == answered_ -> break
         :: else
         fi;
         for (next_ : 1 .. OPERATIONS) {
           if
           :: HAS(begun, next_) && !HAS(done_, next_ - 1) &&
              (ended_before[next_] & ~(done_ << 1)) == 0 ->
              take_effect(reachable[done_]);
              reachable[done_ | BIT(next_ - 1)] = reachable[done_ | BIT(next_ - 1)] | after_
           :: else
           fi
         }
      :: else
      fi
    }
    assert(done_ < BIT(OPERATIONS)) /* else no order explains the answers */
  }
}
