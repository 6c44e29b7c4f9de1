/* The replicas of one key, and the messages that were ever sent.
 *
 * A message is a fact that stays true: an ACCEPT that was sent once may arrive at any replica, at any
 * later time, in any order, or never. So there are no channels, and loss, delay and reordering need
 * no steps of their own. What a replica answered is a fact as well.
 *
 * Ballots are small numbers; each is used by one attempt at most, so a record is named by its
 * ballot. FENCE is a ballot at which nothing is ever proposed. */

#ifndef REPLICAS
#define REPLICAS 3
#ifdef ONE_IS_A_MAJORITY
#define MAJORITY(set) ((set) != 0)
#else
#define MAJORITY(set) ((set) == 3 || (set) >= 5)
#endif
#endif
#define NOBODY 0   /* the author of absence, and of copies of it */
#define UNKNOWN 15 /* the base of a blind write */
#define NAME(r) ('A' + (r))

byte promised[REPLICAS];       /* highest ballot promised for the key */
byte range_promised[REPLICAS]; /* ... for its whole range */
byte accepted[REPLICAS];       /* ballot of the newest record; 0: none */
byte floor_of[REPLICAS];       /* the purge floor: absence is reported at this ballot (rule 6) */
byte voters = BIT(REPLICAS) - 1;

byte author[BALLOTS + 1]; /* of the record proposed at a ballot: the operation that it is part of */
byte base[BALLOTS + 1];   /* ballot of the record that it was derived from */
short sent;               /* bit b: ACCEPT b was sent */
byte held_by[BALLOTS + 1]; /* replicas that have granted ACCEPT b, or shown that they hold b */

#ifndef CHOSEN
#define CHOSEN(b) MAJORITY(held_by[b])
#endif
#define HAS_VALUE(b) (author[b] != NOBODY && VALUE_OF(author[b]) != ABSENT)
#define VALUE_AT(b) (author[b] == NOBODY -> ABSENT : VALUE_OF(author[b]))
#define IS_TOMBSTONE(b) ((b) != 0 && (b) != FENCE && !HAS_VALUE(b))

/* Rule 2. */
#define GRANTS_PREPARE(r, b) \
  (HAS(voters, r) && (b) > promised[r] && (b) > range_promised[r] && (b) > accepted[r] && \
    SAME_EPOCH(r, b) && VOTES_IN(r, b))

#ifndef IS_DEAD
#define IS_DEAD(r, b) false
#endif
#ifndef STORES
#define STORES(r) true
#endif
#ifndef SAME_EPOCH
#define SAME_EPOCH(r, b) true
#define VOTES_IN(r, b) true
#define FOURTH(branch)
#endif

/* Rule 3. What is accepted already is granted again. */
#ifdef ACCEPT_IGNORES_PROMISES
#define IS_PROMISED_AWAY(r, b) false
#else
#define IS_PROMISED_AWAY(r, b) ((b) < promised[r] || (b) < range_promised[r])
#endif
#define GRANTS_ACCEPT(r, b) \
  (HAS(sent, b) && STORES(r) && SAME_EPOCH(r, b) && !IS_DEAD(r, b) && \
    (((b) > accepted[r] && !IS_PROMISED_AWAY(r, b)) || ((b) == accepted[r] && !HAS(held_by[b], r))))

/* Rule 5: what is chosen may be taught at any later time, whatever was promised; but nothing is learnt
 * at or below the floor (rule 13). */
#ifdef UNCHOSEN_IS_TAUGHT
#define MAY_BE_TAUGHT(b) (held_by[b] != 0)
#else
#define MAY_BE_TAUGHT(b) CHOSEN(b)
#endif
#ifdef LEARNT_BELOW_FLOOR
#define LEARNS(r, b) (MAY_BE_TAUGHT(b) && (b) > accepted[r])
#else
#define LEARNS(r, b) (MAY_BE_TAUGHT(b) && (b) > accepted[r] && (b) > floor_of[r])
#endif

/* What is being handed over, and to whom; only within an atomic step. */
hidden byte at, this;

inline take() {
  accepted[at] = this;
  promised[at] = (this > promised[at] -> this : promised[at]);
  held_by[this] = held_by[this] | (voters & BIT(at))
}

/* One of the replicas for which `condition(r)` holds; it waits until there is one. */
#define CHOOSE_REPLICA(condition) \
  if \
  :: condition(0) -> at = 0 \
  :: condition(1) -> at = 1 \
  :: condition(2) -> at = 2 \
  FOURTH(:: condition(3) -> at = 3) \
  fi

/* Branches of a choice: message `b` arrives at whichever replica takes it. */
#define ACCEPT(b) \
  :: GRANTS_ACCEPT(0, b) -> at = 0; this = b \
  :: GRANTS_ACCEPT(1, b) -> at = 1; this = b \
  :: GRANTS_ACCEPT(2, b) -> at = 2; this = b \
  FOURTH(:: GRANTS_ACCEPT(3, b) -> at = 3; this = b)
#define LEARN(b) \
  :: LEARNS(0, b) -> at = 0; this = b \
  :: LEARNS(1, b) -> at = 1; this = b \
  :: LEARNS(2, b) -> at = 2; this = b

/* MESSAGES: such branches, all that may arrive in a model. */
proctype Network() {
  do
  :: atomic {
       if
       MESSAGES
       fi;
       take();
       printf("%c takes @%d\n", NAME(at), this)
     }
#ifdef PROMISES_ARE_VOLATILE
  :: atomic {
       promised[1] > accepted[1] -> promised[1] = accepted[1]; printf("B forgets what it promised\n")
     }
#endif
  od
}
