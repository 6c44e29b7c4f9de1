/* Rule 21: several replicas have lost their memory, and each goes on with what any has left. */
#define BALLOTS 10 /* clients have the even ones from 4 on */
#define REPLICAS_DIFFER
#define FENCE 5 /* of a purge before the loss */
#define MAY_STOP

#ifndef SCENARIO
#define SCENARIO 1
#endif
#if SCENARIO == 1 /* whatever is left, the key does not change by itself */
#define OPERATIONS 2
#define CLIENTS client(1, get, 0, BIT(8)); client(2, get, 0, BIT(6))
#define OF_CLIENTS ACCEPT(6) ACCEPT(8)
#elif SCENARIO == 2 /* ... and what is written afterwards stays */
#define OPERATIONS 2
#define CLIENTS client(1, put, 0, BIT(4) | BIT(8)); client(2, get, 0, BIT(6))
#define OF_CLIENTS ACCEPT(4) ACCEPT(6) ACCEPT(8)
#elif SCENARIO == 3 /* only A has really lost something, at any moment: no write is undone */
#define ONE_REAL_LOSS
#define OPERATIONS 2
#define CLIENTS client(1, put, 0, BIT(6)); client(2, get, 0, BIT(8))
#define OF_CLIENTS ACCEPT(6) ACCEPT(8)
#endif
#ifndef LOST
#define LOST 3 /* A and B */
#endif
#ifndef NEWEST_LEFT
#define NEWEST_LEFT 2
#endif
#ifndef ONE_REAL_LOSS
#define VALUES_BEFORE (BIT(OLD) | BIT(ABSENT))
#endif

/* What the rule assumes not to happen: a message from before the loss arrives after it is accepted. */
#ifdef LEARN_OUTLIVES_THE_LOSS
#define MESSAGES OF_CLIENTS :: accepted[2] < 2 && floor_of[2] == 0 -> at = 2; this = 2
#else
#define MESSAGES OF_CLIENTS
#endif

byte highest_round; /* that a coordinator has used */
byte fenced;        /* replicas without a vote that have their fence, and store again */
byte restarted;     /* replicas that have lost what they had, also of an earlier loss */
byte knows[3];      /* who of these each one has heard from since */
#define NOTE_BALLOT highest_round = LARGER(highest_round, ballot)
#define STORES(r) HAS(voters | fenced, r)
#define LARGER(a, b) ((a) > (b) -> (a) : (b))

#include "history.pml"
#include "replica.pml"
#include "operation.pml"

/* Fences are odd: each lies between the clients' ballots, and which of two there is larger is all one. */
inline ask_round(r) {
  atomic {
    lost_ones = lost_ones | (BIT(r) & ~voters);
    met = met | (BIT(r) & restarted);
#ifdef PROMISES_OF_THE_LOST_DO_NOT_COUNT
    fence = LARGER(fence, (HAS(voters, r) -> range_promised[r] : 0))
#else
    fence = LARGER(fence, range_promised[r])
#endif
  }
}

/* Who has said that it is whole has to be so still. */
#define GIVES_ANSWER(r) HAS(lost_ones | voters, r)

inline fence_off(r) {
  atomic {
    GIVES_ANSWER(r) ->
    range_promised[r] = LARGER(range_promised[r], (HAS(lost_ones, r) -> 0 : fence))
  }
}

inline copy_from(r) {
  atomic {
    GIVES_ANSWER(r) ->
    printf("%c copies @%d and the floor @%d from %c\n", NAME(self), accepted[r], floor_of[r], NAME(r));
    range_promised[r] = LARGER(range_promised[r], fence);
    knows[r] = knows[r] | (BIT(self) & restarted);
    floor = LARGER(floor, floor_of[r]);
    if
    :: accepted[r] == 0 && !HAS(lost_ones, r) -> removed = LARGER(removed, floor_of[r])
#ifdef REMAINS_PASSED_OVER
    :: HAS(lost_ones, r)
    :: accepted[r] != 0 && !HAS(lost_ones, r) -> newest = LARGER(newest, accepted[r])
#else
    :: else -> newest = LARGER(newest, accepted[r])
#endif
    fi
  }
}

inline lose_all(r) {
  printf("%c loses all that it has\n", NAME(r));
  voters = voters & ~BIT(r);
  restarted = restarted | BIT(r);
  promised[r] = 0;
  range_promised[r] = 0;
  accepted[r] = 0;
  floor_of[r] = 0
}

/* cluster/store/range_recovery.cc. One that is held up, or has to begin again, takes no further step. */
proctype Recovery(byte self, other, third) {
  byte lost_ones, met, fence, newest, removed, floor;
#if defined(ONE_REAL_LOSS)
  atomic {
    if
    :: self == 0 -> lose_all(0)
    :: else -> voters = voters & ~BIT(self); printf("%c is not trusted any more\n", NAME(self))
    fi
  }
#elif defined(B_LOSES_AGAIN)
  atomic {
    if
    :: self == 1 -> lose_all(1)
    :: else
    fi
  }
#endif
  atomic { fence = LARGER(LARGER(highest_round, 2) + 1, range_promised[self]) }
  ask_round(other);
  ask_round(third);
  fence_off(other);
  fence_off(third);
  atomic {
    range_promised[self] = LARGER(range_promised[self], fence);
    fenced = fenced | BIT(self);
    if
    :: skip
    :: at = other; other = third; third = at
    fi
  }
  copy_from(other);
  copy_from(third);
  atomic {
#ifndef RESTARTS_ARE_IGNORED
    (knows[self] & ~met) == 0 ->
#endif
    newest = LARGER(newest, accepted[self]);
    /* A tombstone at the floor, if that has overtaken a record. */
    accepted[self] = (newest == 0 -> 0 : LARGER(newest, removed));
    promised[self] = LARGER(promised[self], accepted[self]);
    newest = 0; removed = 0; fence = 0; met = 0; lost_ones = 0; other = 0; third = 0
  }
  atomic {
    floor_of[self] = LARGER(floor_of[self], floor);
    floor = 0;
    voters = voters | BIT(self);
    printf("%c votes again, with @%d and the floor @%d\n", NAME(self), accepted[self], floor_of[self])
  }
}

/* Of any age: nothing, the value OLD @1 or its tombstone @2; from before the purge or after it. */
inline have_left(r) {
  select(at : 0 .. NEWEST_LEFT);
  accepted[r] = at;
  promised[r] = at;
  if
  :: skip
  :: floor_of[r] = FENCE; range_promised[r] = FENCE
  fi;
  printf("%c has @%d and the floor @%d\n", NAME(r), accepted[r], floor_of[r])
}

inline recover(r) {
  if
  :: HAS(LOST, r) -> run Recovery(r, (r + 1) % 3, (r + 2) % 3)
  :: else
  fi
}

init {
  atomic {
#ifdef ONE_REAL_LOSS
    begin_with_value(1);
#else
    author[1] = OLD;
    base[FENCE] = UNKNOWN;
    voters = 7 & ~LOST;
    have_left(0);
    have_left(1);
    have_left(2);
#ifndef B_LOSES_AGAIN
    accepted[0] <= accepted[1]; /* the other way round is the same */
#endif
#endif
    CLIENTS;
    run Network();
    recover(0);
    recover(1);
    recover(2)
  }
#ifdef FLOOR_OUTLIVES_THE_LOSS
  atomic {
    range_promised[2] = LARGER(range_promised[2], FENCE);
    floor_of[2] = FENCE;
    printf("C has the floor @%d\n", FENCE)
  }
#endif
}
