/*
 * The ballots of atomic calls. README.md says what is checked, and what is left out.
 *
 * A disk holds only what its node has acknowledged. Anything else that was ever sent may be in a memory, may still arrive, or
 * may be lost in a restart. So a survey finds what the disks of its answers hold, and any part of the rest. Above all, an
 * applied delta is on no disk until a batch needs it there.
 *
 * There is no clock, and no leader learns that it was replaced, except from an acknowledgement. A leader is no particular
 * node. It proposes and applies as early as it may, since a later survey is free to miss that.
 */

/* The rules, with their numbers in atomic.md. The search runs without the one in WITHOUT; check.sh reads this list. */
#define PROMISE_FIRST     1  /* 2, Promises: ask a voter only after it has stored the term */
#define ACK_NAMES_TERM    2  /* 2, Batches: an acknowledgement that names a later term confirms nothing */
#define SURVEY_AGAIN      3  /* 2, Promises: a survey begins again when the voters change */
#define PROPOSAL_ON_DISK  4  /* 3, Batches: a node counts for a proposal only after its fsync */
#define PLAIN_READ        5  /* 4, Pipeline: a proposal needs the plain write that it reads */
#define PLAIN_REPLACED    6  /* 4, Pipeline: and the one that it replaces */
#define IN_ORDER          7  /* 4, Pipeline: a proposal is confirmed only after all earlier ones */
#define CONFIRM_FIRST     8  /* 5, Pipeline: apply only what is confirmed */
#define HIGHEST_HEAD      9  /* 6, Adoption: only the highest head says what counts */
#define NO_GAP            10 /* 6, Adoption: adopt only up to the first gap */
#define HEAD_FIRST        11 /* 6, Ballot: apply nothing before the head is confirmed */
#define DROP_LAST         12 /* 6, Ballot: drop nothing before that */
#define HEAD_PROPOSALS    13 /* 6, Adoption: a head needs the proposals that it adopts */
#define HEAD_PLAIN        14 /* 6, Adoption: and the plain writes that they replace */
#define HEAD_DELTAS       15 /* 6, Adoption: and the applied deltas that they follow */
#define SECURE_ADOPTED    16 /* 7, Ballot: propose only when a majority has the adopted deltas */
#define DELTA_ON_DISK     17 /* 7, Batches: a node counts for those only after its fsync */
#define HIGHER_HEAD_STOPS 18 /* 8, Ballot: stop at a higher head, and so drop no later proposal */
#define CUTS              19 /* VoterDisks: a step from an even number of seats waits for the data */

#define RULE(r) (without != r)

/* The bounds, from the environment. The first SEATS nodes are the voters. With PLAIN=1, one proposal uses a plain write. */
hidden byte without, nodes, firstSeats, maxBallot, proposalsEach, withPlain, maxChanges;

/* Whether the nodes keep their numbers, so that a counterexample can be read. */
hidden byte traces;

#define MAX_NODES 5
#define MAX_BALLOT 4
#define BIT(n) (1 << (n))
#define HAS(mask, n) (((mask) >> (n)) & 1)
#define COVERS(mask, part) (((part) & ~(mask)) == 0)
#define COUNT(f, x) (f(x, 0) + f(x, 1) + f(x, 2) + f(x, 3) + f(x, 4))

/* A set of proposals has two bits for each ballot. */
#define BALLOT_OF(position) ((position) / 2 + 1)
#define BELOW(b) (BIT(2 * (b) - 2) - 1)
#define FIRST(b, count) ((BIT(count) - 1) << (2 * (b) - 2))
#define BEFORE(position) (ballot[BALLOT_OF(position)].adopted | FIRST(BALLOT_OF(position), (position) % 2))

/* Data are a set of proposals, a set of applied deltas, the highest head, and the plain write. */
#define PLAIN BIT(20)
#define HEAD(b) ((BIT(b) - 1) << 16)
#define REPLACED_BY(set) (replaces && ((set) & plainUser) -> PLAIN : 0)
#define DELTAS(set) ((set) << 8 | (set) | REPLACED_BY(set))

/* The batches of a ballot, in their order. */
#define THE_HEAD 0
#define THE_ADOPTED 1
#define PROPOSAL 2
#define BATCHES (PROPOSAL + proposalsEach)
#define ACK(b, batch) (4 * (b) - 4 + (batch))

/* The bits of Node.seats, beside one for each ballot. The next leader may not have heard of the last change. */
#define LATEST_SET 0
#define PREVIOUS_SET 5

typedef Node {
  unsigned disk : 21;
  unsigned seats : 6;

  /* The ballots for which its acknowledgements count, because it has stored no later term. */
  unsigned heeds : 5;
  unsigned acks : 16;
  bit answered
};

typedef Ballot {
  /* The chain that its head continues, and the part of it that its leader found applied. */
  byte adopted, foundApplied;
  unsigned confirmed : 3;
  bit hasHead;
  bit missedPlain
};

Node n[MAX_NODES];
Ballot ballot[MAX_BALLOT + 1];
byte latest, changes;

/* What the survey of the latest ballot has found on disks. */
int found;

/* The proposals that any node has applied. */
byte applied;

/* The proposal that reads or replaces the plain write. */
byte plainUser;
bit replaces;

/* The choices of the present step; 0 between steps. */
byte x, y, z;
hidden byte i, j, c, chain, allowed, oneChain, noneLost, noneDropped, readStays;
hidden int data, onOne, onTwo, onThree;

#define OPTION(choice, k, condition) :: condition(k) -> choice = k
#define UP_TO_4(v, c) OPTION(v, 0, c) OPTION(v, 1, c) OPTION(v, 2, c) OPTION(v, 3, c) OPTION(v, 4, c)
#define ANY(v, c) if UP_TO_4(v, c) fi
#define ANY_PREFIX(v, c) if UP_TO_4(v, c) OPTION(v, 5, c) OPTION(v, 6, c) OPTION(v, 7, c) OPTION(v, 8, c) fi

#define SEATED(set, v) HAS(n[v].seats, set)
#define SEATS(set) COUNT(SEATED, set)
#define IS_MAJORITY(f, b) (2 * COUNT(f, b) > SEATS(b))
#define SURVEYS (latest > 0 && !ballot[latest].hasHead)
#define IS_OPEN(b) (ballot[b].confirmed >= PROPOSAL)

/* Whether a set of nodes consists of so many voters. */
#define SEAT_BIT(set, v) (SEATED(set, v) << (v))
#define ARE_VOTERS(mask, set, size) (COVERS(COUNT(SEAT_BIT, set), mask) && COUNT(HAS, mask) == (size))
#define ARE_MAJORITY(mask, set) ARE_VOTERS(mask, set, SEATS(set) / 2 + 1)
#define ANY_NODES(choice) select(choice : 0 .. BIT(nodes) - 1)

inline copySeats(to, from) {
  for (i : 0 .. nodes - 1) {
    n[i].seats = n[i].seats & ~BIT(to) | SEATED(from, i) << to
  }
}

inline promise(v) {
  n[v].heeds = n[v].heeds & BIT(latest)
}

inline beginSurvey() {
  found = 0;
  for (i : 0 .. nodes - 1) {
    n[i].answered = false
  }
}

/* The nodes y, a majority of the set x, elect a leader. A leader that still surveys gives up. */
#define MAY_BEGIN(set) \
  (latest < maxBallot && (!SURVEYS || changes > 0) && (set == LATEST_SET || (set == 1 && changes > 0)))
#define SET_OF(choice) (choice * PREVIOUS_SET)
inline begin() {
  latest++;
  printf("ballot %d begins with the votes of the bits of %d\n", latest, y);
  c = SET_OF(x);
  copySeats(latest, c);
  beginSurvey();
  for (i : 0 .. nodes - 1) {
    n[i].heeds = n[i].heeds | BIT(latest);
    if
    :: HAS(y, i) -> promise(i)
    :: else
    fi
  }
}

/* Promises.advance. It also asks a spare. */
#define HAS_ANSWERED(b, v) (SEATED(b, v) && n[v].answered)
#define HAS_SURVEYED IS_MAJORITY(HAS_ANSWERED, latest)
#define MAY_ANSWER(v) (SURVEYS && v < nodes && !n[v].answered && (!HAS_SURVEYED || changes < maxChanges))
inline answer() {
  printf("%d answers the survey of ballot %d\n", x, latest);
  if
  :: RULE(PROMISE_FIRST) -> promise(x)
  :: else
  fi;
  n[x].answered = true;
  found = found | n[x].disk
}

/* What a leader can have: the head x, the applied deltas before position y, and the other data before position z. */
#define MAY_HAVE_HEAD(b) \
  (b < latest && (b == 0 || ballot[b].hasHead) && (!RULE(HIGHEST_HEAD) || COVERS(HEAD(b), found & HEAD(MAX_BALLOT))))
#define MAY_HAVE_APPLIED(k) \
  ((k == 0 || HAS(applied << 1, k)) && (found >> 8 & 255) < BIT(k) && (k <= 2 * x || !RULE(HIGHEST_HEAD)))
#define IS_PROPOSED(position) (IS_OPEN(BALLOT_OF(position)) && (position) % 2 < proposalsEach)
#define MAY_HAVE_MORE(k) (k == 0 || (k > y && k <= 2 * x && IS_PROPOSED((k + 7) % 8)))

/* Adoption, and Head.allows. */
#define LAST_BALLOT(set) (set > BELOW(4) -> 4 : (set > BELOW(3) -> 3 : (set > BELOW(2) -> 2 : 1)))
inline writeHead() {
  chain = applied & (BIT(y) - 1);
  ballot[latest].foundApplied = chain;
  allowed = (x == 0 -> 0 : FIRST(x, 2) | ballot[x].adopted & ~BELOW(LAST_BALLOT(ballot[x].adopted)));
  data = found | (BIT(z) - 1) | (plainUser < BIT(z) -> PLAIN : 0);
  for (i : 0 .. 2 * x - 1) {
    if
    :: HAS(allowed & data, i) && IS_PROPOSED(i) && COVERS(data, REPLACED_BY(BIT(i))) &&
       (COVERS(chain, BEFORE(i)) || !RULE(NO_GAP)) -> chain = chain | BIT(i)
    :: else
    fi
  }
  printf("ballot %d finds the head %d, and adopts the bits of %d\n", latest, x, chain);
  ballot[latest].adopted = chain;
  ballot[latest].hasHead = true;
  ballot[latest].missedPlain = plainUser != 0 && !replaces && !(found & PLAIN);
  beginSurvey();
  if
  :: !RULE(HEAD_FIRST) -> apply(chain); skip
  :: else
  fi
}

/* One proposal of the new ballot will read or replace the plain write. */
#define MAY_USE_PLAIN(k) (k == 0 || (withPlain && plainUser == 0 && k <= 2 * proposalsEach))
inline usePlain() {
  if
  :: x > 0 ->
    plainUser = BIT(2 * latest - 2 + (x - 1) / 2);
    replaces = x % 2;
    printf("ballot %d uses the plain write in the bit %d; replaces it: %d\n", latest, plainUser, replaces)
  :: else
  fi
}

inline apply(set) {
  for (j : 0 .. 2 * MAX_BALLOT - 1) {
    if
    :: HAS(set & ~applied, j) ->
      printf("ballot %d has its proposal %d applied\n", BALLOT_OF(j), j % 2 + 1);
      oneChain = BEFORE(j) == applied;
      assert(oneChain);
      applied = applied | BIT(j)
    :: else
    fi
  }
}

/* What a node stores before it acknowledges a batch. A node has the entries of one writer without gaps. */
#define IF(rule, part) (RULE(rule) -> part : 0)
#define USES_PLAIN(b, batch) (plainUser == BIT(2 * (b) - 2 + (batch) - PROPOSAL))
inline needs(b, batch) {
  if
  :: batch == THE_HEAD ->
    data = IF(HEAD_PROPOSALS, ballot[b].adopted) | IF(HEAD_PLAIN, REPLACED_BY(ballot[b].adopted)) |
      IF(HEAD_DELTAS, DELTAS(ballot[b].foundApplied))
  :: batch == THE_ADOPTED -> data = IF(DELTA_ON_DISK, DELTAS(ballot[b].adopted))
  :: else ->
    data = IF(PROPOSAL_ON_DISK, FIRST(b, batch - PROPOSAL + 1)) |
      (USES_PLAIN(b, batch) && RULE((replaces -> PLAIN_REPLACED : PLAIN_READ)) -> PLAIN : 0)
  fi;
  data = data | HEAD(b)
}

/* Node x acknowledges the batch z of the ballot y. Proposals wait for a majority side by side. */
#define HEEDS(b, v) (HAS(n[v].heeds, b) || !RULE(ACK_NAMES_TERM))
#define IS_NODE(v) (v < nodes)
#define IS_SENT(b, batch) (batch < BATCHES && (batch == ballot[b].confirmed || (batch > ballot[b].confirmed && IS_OPEN(b))))
#define AWAITS(b, batch) (IS_SENT(b, batch) && !HAS(n[x].acks, ACK(b, batch)))
#define MAY_ACK_BALLOT(b) \
  (b > 0 && ballot[b].hasHead && SEATS(b) > 0 && HEEDS(b, x) && (AWAITS(b, ballot[b].confirmed) || AWAITS(b, PROPOSAL + 1)))
#define MAY_ACK_BATCH(batch) AWAITS(y, batch)
inline acknowledge() {
  printf("%d acknowledges batch %d of ballot %d\n", x, z, y);
  needs(y, z);
  n[x].disk = n[x].disk | data;
  n[x].acks = n[x].acks | BIT(ACK(y, z));
  if
  :: z > ballot[y].confirmed && !USES_PLAIN(y, PROPOSAL) -> n[x].acks = n[x].acks | BIT(ACK(y, PROPOSAL))
  :: else
  fi
}

/*
 * The latest leader changes the seat x. A majority y has stored its term and the present set, and given its cuts.
 * From an even number of seats, the cuts first reach the nodes z: the new voter, or half of the next set.
 */
#define MAY_CHANGE(v) (latest > 0 && changes < maxChanges && v < nodes && SEATS(latest) - SEATED(latest, v) > 1)
#define NEXT_SEATS (COUNT(SEAT_BIT, latest) ^ BIT(x))
#define MAY_HOLD_CUTS(mask) \
  (SEATS(latest) % 2 == 1 || !RULE(CUTS) -> mask == 0 : \
   (mask == BIT(x) && !SEATED(latest, x)) || (COVERS(NEXT_SEATS, mask) && 2 * COUNT(HAS, mask) == COUNT(HAS, NEXT_SEATS) + 1))
inline change() {
  printf("ballot %d changes seat %d; the cuts of the bits of %d go to those of %d\n", latest, x, y, z);
  changes++;
  data = 0;
  for (i : 0 .. nodes - 1) {
    if
    :: HAS(y, i) -> promise(i); data = data | n[i].disk
    :: else
    fi
  }
  for (i : 0 .. nodes - 1) {
    n[i].disk = n[i].disk | (HAS(z, i) -> data : 0)
  }
  copySeats(PREVIOUS_SET, latest);
  n[x].seats = n[x].seats ^ BIT(latest);
  copySeats(LATEST_SET, latest);
  if
  :: RULE(SURVEY_AGAIN) -> beginSurvey()
  :: else
  fi
}

/* Ballot.adopt and Pipeline.end. */
#define HAS_ACKED_NEXT(b, v) (SEATED(b, v) && HAS(n[v].acks, ACK(b, ballot[b].confirmed)))
#define HAS_ACKED_LAST(b, v) (SEATED(b, v) && HAS(n[v].acks, ACK(b, PROPOSAL + 1)))
inline confirm(b) {
  do
  :: ballot[b].confirmed < BATCHES && (IS_MAJORITY(HAS_ACKED_NEXT, b) || (!RULE(IN_ORDER) && IS_MAJORITY(HAS_ACKED_LAST, b))) ->
    printf("ballot %d confirms batch %d\n", b, ballot[b].confirmed);
    ballot[b].confirmed++;
    if
    :: ballot[b].confirmed == THE_ADOPTED && (ballot[b].adopted == ballot[b].foundApplied || !RULE(SECURE_ADOPTED)) ->
      ballot[b].confirmed++
    :: else
    fi;
    chain = ballot[b].adopted |
      (IS_OPEN(b) -> FIRST(b, (RULE(CONFIRM_FIRST) -> ballot[b].confirmed - PROPOSAL : proposalsEach)) : 0);
    ballot[b].foundApplied = 0;
    apply(chain)
  :: else -> break
  od
}

/* Ballot.dropVoid removes each proposal of another ballot that it sees, and that it has not applied. */
#define DROPPED_BY(b) \
  ((IS_OPEN(b) || (ballot[b].hasHead && !RULE(DROP_LAST)) -> BELOW(b) & ~ballot[b].adopted : 0) \
   | (IS_OPEN(b) && SEATS(b) > 0 && !RULE(HIGHER_HEAD_STOPS) -> ~BELOW(b + 1) : 0))
#define PLAIN_WAS_READ(b) (ballot[b].confirmed > PROPOSAL && (FIRST(b, ballot[b].confirmed - PROPOSAL) & plainUser))
inline check(b) {
  noneLost = ballot[b].confirmed == THE_HEAD || COVERS(ballot[b].adopted, applied & BELOW(b));
  assert(noneLost);
  noneDropped = (applied & DROPPED_BY(b)) == 0;
  assert(noneDropped);
  readStays = ballot[b].confirmed == THE_HEAD || !ballot[b].missedPlain ||
    !(PLAIN_WAS_READ(1) || PLAIN_WAS_READ(2) || PLAIN_WAS_READ(3));
  assert(readStays)
}

/* Acknowledgements that can confirm nothing more are forgotten, and so is the set of a ballot that has ended. */
#define MAY_ACK_NEXT(b, v) (HAS_ACKED_NEXT(b, v) || (SEATED(b, v) && HEEDS(b, v)))
inline forget(b) {
  j = b < latest && (ballot[b].confirmed == BATCHES || !ballot[b].hasHead || !IS_MAJORITY(MAY_ACK_NEXT, b));
  ballot[b].foundApplied = (j -> 0 : ballot[b].foundApplied);
  for (i : 0 .. nodes - 1) {
    n[i].acks = n[i].acks & ~(BIT(ACK(b, (j -> 4 : ballot[b].confirmed))) - BIT(ACK(b, 0)));
    n[i].seats = n[i].seats & ~(j << b);
    n[i].heeds = n[i].heeds & ~(j << b)
  }
}

/* If the voters never change, each survey finds what a majority has. So it does not matter which nodes those are. */
inline spreadMajority() {
  onOne = 0;
  onTwo = 0;
  onThree = 0;
  for (i : 0 .. nodes - 1) {
    onThree = onThree | onTwo & n[i].disk;
    onTwo = onTwo | onOne & n[i].disk;
    onOne = onOne | n[i].disk
  }
  for (i : 0 .. nodes - 1) {
    n[i].disk = n[i].disk | (maxChanges > 0 -> 0 : (nodes > 3 -> onThree : onTwo))
  }
}

/* The nodes differ only in their state. Sorting them makes all permutations of a state one state. */
#define REST(v) (n[v].seats << 22 | n[v].heeds << 17 | n[v].acks << 1 | n[v].answered)
#define SWAP(field) data = n[j].field; n[j].field = n[j + 1].field; n[j + 1].field = data
inline sortNodes() {
  j = 0;
  do
  :: j + 1 >= nodes || traces -> break
  :: else ->
    if
    :: (n[j].disk == n[j + 1].disk -> REST(j) < REST(j + 1) : n[j].disk < n[j + 1].disk) ->
      SWAP(disk); SWAP(seats); SWAP(heeds); SWAP(acks); SWAP(answered);
      j = 0
    :: else -> j++
    fi
  od
}

c_decl {
  \#include <stdlib.h>
  static int setting(const char *name) { return getenv(name) ? atoi(getenv(name)) : 0; }
}

/* A choice that turns out not to be allowed leads back to the same state. */
init {
  d_step {
    c_code {
      without = setting("WITHOUT");
      nodes = setting("NODES");
      firstSeats = setting("SEATS");
      maxBallot = setting("BALLOTS");
      proposalsEach = setting("PROPOSALS");
      withPlain = setting("PLAIN");
      maxChanges = setting("CHANGES");
      traces = setting("TRACES");
    };
    for (i : 0 .. firstSeats - 1) {
      n[i].seats = BIT(LATEST_SET)
    }
    skip
  }
  do
  :: atomic {
      if
      :: ANY(x, MAY_BEGIN); ANY_NODES(y);
        if
        :: d_step { ARE_MAJORITY(y, SET_OF(x)) -> begin(); skip }
        :: else -> goto undo
        fi
      :: ANY(x, MAY_ANSWER); d_step { answer() }
      :: SURVEYS && HAS_SURVEYED;
        ANY(x, MAY_HAVE_HEAD); ANY_PREFIX(y, MAY_HAVE_APPLIED); ANY_PREFIX(z, MAY_HAVE_MORE); d_step { writeHead() };
        ANY(x, MAY_USE_PLAIN); d_step { usePlain() }
      :: ANY(x, IS_NODE);
        if
        :: ANY(y, MAY_ACK_BALLOT); ANY(z, MAY_ACK_BATCH); d_step { acknowledge() }
        :: else -> goto undo
        fi
      :: ANY(x, MAY_CHANGE); ANY_NODES(y);
        if
        :: ARE_MAJORITY(y, latest) -> ANY_NODES(z)
        :: else -> goto undo
        fi;
        if
        :: d_step { MAY_HOLD_CUTS(z) -> change(); skip }
        :: else -> goto undo
        fi
      fi;
      d_step {
        for (c : 1 .. latest) {
          confirm(c)
        }
        for (c : 1 .. latest) {
          check(c);
          forget(c)
        }
        spreadMajority();
        sortNodes();
        skip
      };
undo:
      x = 0; y = 0; z = 0
    }
  od
}
