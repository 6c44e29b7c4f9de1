/* Rules 8 to 10: writes by the home, the holder of a range's promise, in one round. Rule 20: writes
 * that wait for their turn, and are answered by the round of another.
 *
 * HOME is the ballot of its promise, FAST(i) that of operation i's attempt under it; nobody else has
 * ballots in between. Its operations take turns. */
#define FENCE 0
#define MAY_STOP

#ifndef SCENARIO
#define SCENARIO 1
#endif
#if SCENARIO == 1 /* the home's own last write is compared with, after one whose outcome is unknown */
#define BALLOTS 4
#define HOME 1
#define LAST_WRITE 2
#define IS_HOMES(i) ((i) <= 2)
#define OPERATIONS 4
#define CLIENTS \
  at_home(1, put, 0, 0); at_home(2, cas, OLD, 0); client(3, get, 0, 0); client(4, get, 0, 0)
#define MESSAGES ACCEPT(3) ACCEPT(4)
#elif SCENARIO == 2 /* somebody else's write is in doubt when the home has written blindly */
#define BALLOTS 6
#define HOME 3
#define IS_HOMES(i) ((i) == 1)
#define OPERATIONS 3
#define CLIENTS \
  at_home(1, put, 0, 0); client(2, cas, OLD, BIT(2) | BIT(6)); client(3, get, 0, 0)
#define MESSAGES ACCEPT(2) ACCEPT(4) ACCEPT(6)
#elif SCENARIO == 3 /* the home compares with what it has read under its promise */
#define BALLOTS 7
#define HOME 3
#define IS_HOMES(i) ((i) == 1)
#define OPERATIONS 2
#define CLIENTS at_home(1, cas, OLD, BIT(7)); client(2, cas, OLD, BIT(2) | BIT(6))
#define MESSAGES ACCEPT(2) ACCEPT(4) ACCEPT(6) ACCEPT(7)
#elif SCENARIO == 4 /* a reader finishes somebody else's write while the home compares */
#define BALLOTS 6
#define HOME 3
#define IS_HOMES(i) ((i) == 2)
#define OPERATIONS 4
#ifdef READER_IN_INTERVAL
#define READERS 4
#else
#define READERS 6
#endif
#define CLIENTS \
  client(1, put, 0, BIT(2)); turn = 2; at_home(2, cas, OLD, 0); client(3, get, 0, BIT(READERS)); \
  kind_of[4] = get; run LastGet(4)
#define MESSAGES ACCEPT(2) ACCEPT(5) ACCEPT(READERS)
#elif SCENARIO == 5 /* a put is overtaken, and the key is read */
#define BALLOTS 7
#define HOME 3
#define IS_HOMES(i) ((i) == 1)
#define OPERATIONS 3
#define WINDOW_LOW 0
#define WINDOW_HIGH 7
#define CLIENTS \
  turn = 0; at_home(1, put, 0, BIT(7)); kind_of[2] = put; run Overtaken(2); client(3, get, 0, BIT(6))
#define MESSAGES ACCEPT(4) ACCEPT(6) ACCEPT(7)
#elif SCENARIO == 6 /* a put is overtaken, and its client asks what became of it */
#define BALLOTS 8
#define HOME 3
#define IS_HOMES(i) ((i) == 1)
#define OPERATIONS 2
#define WINDOW_LOW 2
#define WINDOW_HIGH 6
#define CLIENTS \
  turn = 0; at_home(1, put, 0, BIT(6) | BIT(8)); kind_of[2] = put; run Overtaken(2); \
  run Resolve(2, BIT(7))
#define MESSAGES ACCEPT(4) ACCEPT(6) ACCEPT(7) ACCEPT(8)
#elif SCENARIO == 7 /* a CAS fails by what the put before it has written */
#define BALLOTS 6
#define HOME 3
#define IS_HOMES(i) ((i) == 1)
#define OPERATIONS 3
#define CLIENTS \
  at_home(1, put, 0, 0); kind_of[2] = cas; expected_by[2] = 3; run Mismatched(2); \
  client(3, cas, 1, BIT(6))
#define MESSAGES ACCEPT(4) ACCEPT(6)
#endif
#if SCENARIO == 1 || SCENARIO == 3 || SCENARIO == 4
#define REPLICAS_DIFFER /* a CAS of the home looks at its own */
#endif
#ifdef LAST_WRITE
#define VALUE_AT_FIRST LAST_WRITE
#else
#define VALUE_AT_FIRST 1
#endif
#define FAST(i) ((HOME == 1 -> 2 : HOME) + (i))

#include "history.pml"
#include "replica.pml"

byte turn = 1;
byte missed;     /* its last write that was chosen without its own replica */
bool in_doubt;   /* an attempt's outcome is not known: no CAS in one round */
bool raised;     /* it has prepared the key above its promise */
byte made_at;    /* rule 20: the ballot at which the overtaking write is chosen */

#ifndef BLIND_BASE
#define BLIND_BASE UNKNOWN
#endif
#define IS_FAST(b) ((b) > HOME && (b) <= FAST(2))

/* Rule 9. The home's own replica is A. That the home does not see what that holds, or that
 * another key raises `missed`, only makes it read, which it may do in any case. */
#define OWN accepted[0]
#ifdef OWN_REPLICA_MISSES_NOTHING
#define OWN_IS_LAST_WRITE IS_FAST(OWN)
#elif defined(HOME_BUILDS_ON_ANY_RECORD)
#define OWN_IS_LAST_WRITE (OWN >= missed)
#else
#define OWN_IS_LAST_WRITE (IS_FAST(OWN) && OWN >= missed)
#endif

#define BEFORE_ANSWER \
  made_at = ((SCENARIO == 5 || SCENARIO == 6) && me == 1 -> ballot : made_at); \
  if \
  :: IS_HOMES(me) && IS_FAST(ballot) -> \
     missed = (HAS(held_by[ballot], 0) -> missed : ballot); in_doubt = false \
  :: IS_HOMES(me) && !IS_FAST(ballot) -> ban_key() \
  :: else \
  fi
#define AFTER_END \
  if \
  :: IS_HOMES(me) -> turn++ \
  :: else \
  fi
/* The caller's deadline has passed: the outcome stays unknown. */
#define MAY_GIVE_UP \
  :: atomic { IS_HOMES(me) -> ban_key(); printf("client %d: outcome unknown\n", me); goto over }

inline ban_key() {
#ifndef NO_BAN_IN_DOUBT
  in_doubt = true;
#endif
  raised = raised || !IS_FAST(ballot)
}

#include "operation.pml"

#define IS_HOME MAJORITY(held_by[HOME])

/* Rule 10: only replicas that have promised the range to this home, read after that. */
#ifdef HOME_READS_ANYBODY
#define ANSWERS_HOME(r) true
#else
#define ANSWERS_HOME(r) (range_promised[r] == HOME)
#endif
#define TELLS_HOME(r) (!HAS(heard, r) && ANSWERS_HOME(r))

inline decide_at_home() {
  if
  :: newest > FAST(2) -> mint(); goto preparing
  :: newest <= FAST(2) && VALUE_AT(newest) == expected_by[me] ->
     ballot = FAST(me);
     base[ballot] = newest;
     send_accept(me, proposal);
     goto accepting
  :: newest <= FAST(2) && VALUE_AT(newest) != expected_by[me] ->
     if
     :: agreed -> told = FAILED; goto answering
     :: else -> mint(); goto preparing
     fi
  fi
}

proctype WriteAtHome(byte me; short own) {
  COORDINATOR;
  atomic {
    turn == me && IS_HOME ->
    begin();
    if
    :: raised || (IS_CONDITIONAL(me) && in_doubt) -> mint(); goto preparing
    :: !raised && !IS_CONDITIONAL(me) -> /* rule 8 */
       ballot = FAST(me);
       base[ballot] = BLIND_BASE;
       send_accept(me, proposal);
       goto accepting
    :: !raised && IS_CONDITIONAL(me) && !in_doubt ->
       if
       :: OWN_IS_LAST_WRITE && VALUE_AT(OWN) == expected_by[me] -> /* rule 9 */
          ballot = FAST(me);
          base[ballot] = OWN;
          send_accept(me, proposal);
          goto accepting
       :: skip
       fi
    fi
  }
  do
  :: atomic {
       CHOOSE_REPLICA(TELLS_HOME);
       printf("%c reports @%d to client %d\n", NAME(at), REPORTED(at), me);
       note_reply();
       if
       :: MAJORITY(heard) -> goto at_home
       :: else
       fi
     }
  od;
at_home:
  atomic { decide_at_home() };
  go_on()
}

#if SCENARIO == 4
/* It only ends the story, so that it may as well begin late: far fewer states. */
proctype LastGet(byte me) {
  atomic { answer[2] != UNANSWERED && answer[3] != UNANSWERED -> run Get(me, 0) }
}
#endif

#ifdef WINDOW_HIGH
#ifdef OVERTAKEN_BY_UNCHOSEN
#define IS_HIDDEN (sent != 0)
#elif defined(OVERTAKEN_BEYOND_WINDOW)
#define IS_HIDDEN (made_at != 0 && base[made_at] > WINDOW_LOW)
#elif defined(OVERTAKEN_ON_OLD_BASE)
#define IS_HIDDEN (made_at != 0 && made_at <= WINDOW_HIGH)
#else
#define IS_HIDDEN (made_at != 0 && made_at <= WINDOW_HIGH && base[made_at] > WINDOW_LOW)
#endif

/* Rule 20. It is never sent; operation 1 comes after it, and has the turn. */
proctype Overtaken(byte me) {
  byte told;
  atomic { begin(); turn = 1 }
  atomic {
    IS_HIDDEN ->
    assert(answer[me] != NEVER);
    told = APPLIED;
    answer_client()
  }
  atomic { answer[me] == NEVER -> assert(false) } /* RESOLVE denies it */
}
#endif

#if SCENARIO == 7
#ifdef FAILS_BY_EARLIER_ROUND
#define WAITS_IN_TIME (answer[1] == UNANSWERED)
#else
#define WAITS_IN_TIME (!HAS(begun, 1))
#endif

/* Rule 20. It is never sent; operation 1 has the turn before it. */
proctype Mismatched(byte me) {
  byte told;
  atomic { WAITS_IN_TIME -> begin() }
  atomic { answer[1] == APPLIED -> told = FAILED; answer_client() }
}
#endif

#define PROMISES_RANGE(r) (range_promised[r] < HOME)

proctype TakeRange() {
  do
  :: atomic {
       CHOOSE_REPLICA(PROMISES_RANGE);
       range_promised[at] = HOME;
       held_by[HOME] = held_by[HOME] | BIT(at);
       printf("%c promises the range @%d\n", NAME(at), HOME)
     }
  od
}

inline at_home(i, what, expected, ballots) {
  kind_of[i] = what;
  expected_by[i] = expected;
  run WriteAtHome(i, ballots)
}

init {
  atomic {
    begin_with_value(VALUE_AT_FIRST);
    CLIENTS;
    run Network();
    run TakeRange()
  }
}
