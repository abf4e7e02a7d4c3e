/*
 * The upgrade from protocol 2, and the rollback. README.md says what is checked, and what is left out.
 *
 * Three voters change their releases any number of times, in any order. Nodes that run are connected, so there is at most
 * one leader, and a survey or a confirmation is one step. A survey finds what was confirmed, and any part of all else that
 * was sent, as in ballots.pml. Each ballot makes one proposal.
 */

/* The rules. The search runs without the one whose number is in WITHOUT; check.sh reads this list. */
#define CLOSED_FIRST    1  /* EngineSwitch: the old engine begins only under a closed head */
#define OLDER_CLOSES    2  /* Ballot: propose nothing while an older node is connected */
#define DRAIN_FIRST     3  /* Ballot: close only when the batches have ended */
#define DELTAS_FIRST    4  /* Ballot: and when a majority has the applied deltas */
#define STAYS_CLOSED    5  /* Ballot: never propose again after that */
#define VOTE_DENIED     6  /* EngineSwitch: no vote for an older node under an open head */
#define VOTER_HAS_DATA  7  /* EngineSwitch: nor without the data of the older nodes */
#define LEADER_WAITS    8  /* AtomicManager: beside an older node, a leader stops only under a closed head */
#define FOLLOWER_WAITS  9  /* AtomicManager: and so does a follower */
#define LEAVER_HAS_DATA 10 /* AtomicManager: both also wait for the data of the older nodes */
#define HEAD_HAS_TERM   11 /* Ballot: each head comes with a term whose epoch is the ballot */
#define HIGHER_EPOCH    12 /* Ballot: adopt nothing if a term has a higher epoch than the highest head */
#define ONE_AT_A_TIME   13 /* assumed: a node is stopped only while the others run */
#define ONE_KILL        14 /* assumed: only one node is killed */
#define ALL_MEET        15 /* assumed: after a rollback of all at once, the older leader gets the terms of all nodes */
#define CALL_FIRST      16 /* assumed: and it makes a call before the next upgrade */

#define RULE(r) (without != r)

/* The bounds, from the environment. With TOGETHER=1, all nodes may once be rolled back at the same time. */
hidden byte without, maxBallot, together;

#define MAX_BALLOT 5
#define NOBODY 3
#define BIT(n) (1 << (n))
#define HAS(mask, n) (((mask) >> (n)) & 1)
#define COVERS(mask, part) (((part) & ~(mask)) == 0)
#define MAX(a, b) ((a) > (b) -> (a) : (b))

/* Heads and epochs rise with the ballot b. An older leader takes the epoch after the highest that it knows. */
#define OPEN_HEAD(b) (2 * (b))
#define CLOSED_HEAD(b) (2 * (b) + 1)
#define IS_OPEN(head) ((head) > 0 && (head) % 2 == 0)
#define EPOCH_OF(b) (2 * (b))
#define EPOCH_AFTER(epoch) ((epoch) | 1)

/* A proposal has the number of its ballot. */
typedef Data {
  unsigned head : 4;
  unsigned epoch : 4;
  unsigned proposals : 6;
  unsigned deltas : 6
};

/* What a majority has stored, and the nodes that have stored an open head which no closed one follows. */
Data safe;
byte underOpenHead;

byte running = 7, older = 7, kills;
bit rolledBack, awaitsCall;

/* What was ever sent: sets of heads, epochs and proposals, and the proposals that any node has applied. */
short heads = 1, epochs = 1;
byte proposed, applied;

/* The chain that each ballot continues, and the proposals whose keys the old engine may have changed since. */
byte adopted[MAX_BALLOT + 1];
byte outdated;

mtype = { IDLE, ADOPTING, SECURING, SETTLED, PROPOSING, PROPOSED, DRAINING, CLOSING, RESERVING };
mtype phase = IDLE;
byte leader = NOBODY, latest;

/* What the leader waits to have on a majority, and whether a proposal waits beside a closed head. */
Data batch;
bit undrained;

/* The choices of the present step, and what a node has; 0 between steps. */
byte x, y;
Data view;
hidden byte i, oneChain, noneLost, noneMissed, noneOutdated;

#define OPTION(choice, k, condition) :: condition(k) -> choice = k
#define UP_TO_2(v, c) OPTION(v, 0, c) OPTION(v, 1, c) OPTION(v, 2, c)
#define UP_TO_5(v, c) UP_TO_2(v, c) OPTION(v, 3, c) OPTION(v, 4, c) OPTION(v, 5, c)
#define ANY_NODE(v, c) if UP_TO_2(v, c) fi
#define ANY_BALLOT(v, c) if UP_TO_5(v, c) fi
#define ANY_NUMBER(v, c) \
  if UP_TO_5(v, c) OPTION(v, 6, c) OPTION(v, 7, c) OPTION(v, 8, c) OPTION(v, 9, c) OPTION(v, 10, c) OPTION(v, 11, c) fi

#define RUNS(v) HAS(running, v)
#define IS_DOWN(v) (!RUNS(v))
#define HAS_QUORUM (RUNS(0) + RUNS(1) + RUNS(2) >= 2)
#define OLDER_RUNS ((running & older) != 0)

inline merge(to, from) {
  to.head = MAX(to.head, from.head);
  to.epoch = MAX(to.epoch, from.epoch);
  to.proposals = to.proposals | from.proposals;
  to.deltas = to.deltas | from.deltas
}

inline clear(data) {
  data.head = 0;
  data.epoch = 0;
  data.proposals = 0;
  data.deltas = 0
}

inline apply(set) {
  for (i : 1 .. MAX_BALLOT) {
    if
    :: HAS(set & ~applied, i) ->
      printf("ballot %d has its proposal applied\n", i);
      oneChain = adopted[i] == applied;
      assert(oneChain);
      noneOutdated = !HAS(outdated, i);
      assert(noneOutdated);
      applied = applied | BIT(i)
    :: else
    fi
  }
}

inline endEngine() {
  phase = IDLE;
  undrained = false;
  clear(batch)
}

inline stop(v) {
  running = running & ~BIT(v);
  if
  :: leader == v -> leader = NOBODY; endEngine()
  :: else
  fi
}

/* EngineSwitch.mayLead: whether node v can see a closed head, or none. A leader has the head that it has written. */
#define MAY_SEE_CLOSED(v, rule) \
  (!HAS(underOpenHead, v) && !(RULE(rule) && (underOpenHead & running & older)) && !(v == leader && IS_OPEN(batch.head)))

/* Older nodes vote for any node. */
#define MAY_VOTE_FOR_X(v) \
  (RUNS(v) && v != x && (!HAS(older, x) || HAS(older, v) || !RULE(VOTE_DENIED) || MAY_SEE_CLOSED(v, VOTER_HAS_DATA)))

/* An orderly stop. A node that ignores older nodes would not wait for them either. */
#define MAY_STOP(v) \
  (RUNS(v) && (running == 7 || !RULE(ONE_AT_A_TIME)) \
   && (HAS(older, v) || !OLDER_RUNS || !RULE(OLDER_CLOSES) || !RULE((v == leader -> LEADER_WAITS : FOLLOWER_WAITS)) \
       || MAY_SEE_CLOSED(v, LEAVER_HAS_DATA)))

/* What a survey can find beyond the data of a majority. A head comes with its term, and an applied delta with its head. */
#define MAY_FIND_HEAD(k) (HAS(heads, k) && k >= view.head)
#define MAY_FIND_EPOCH(k) \
  (HAS(epochs, k) && k >= view.epoch && (k % 2 == 1 || k <= MAX(view.head, view.epoch)) \
   && (k >= view.head / 2 * 2 || !RULE(HEAD_HAS_TERM)))
#define MAY_FIND_DELTAS(b) ((b == 0 || HAS(applied, b)) && view.deltas < BIT(b + 1) && OPEN_HEAD(b) <= view.head)
#define MAY_FIND_PROPOSALS(b) (b == 0 || (HAS(proposed & ~view.deltas & ~view.proposals, b) && OPEN_HEAD(b) <= view.head))
inline survey() {
  d_step { merge(view, safe) };
  ANY_NUMBER(view.head, MAY_FIND_HEAD);
  ANY_NUMBER(view.epoch, MAY_FIND_EPOCH);
  ANY_BALLOT(y, MAY_FIND_DELTAS);
  view.deltas = applied & (BIT(y + 1) - 1);
  ANY_BALLOT(y, MAY_FIND_PROPOSALS);
  view.proposals = view.proposals | proposed & (BIT(y + 1) - 1)
}

/* An older leader, or TermEngine. A rollback of all at once may lose calls, but must not apply them later. */
inline beginTerm() {
  printf("%d begins the old engine under head %d\n", leader, view.head);
  noneMissed = view.deltas == applied || rolledBack;
  assert(noneMissed);
  batch.epoch = EPOCH_AFTER(view.epoch);
  epochs = epochs | BIT(batch.epoch);
  phase = RESERVING
}

/* The constructors of Ballot and Adoption. */
#define ALLOWS(b, p) (p == b || (HAS(adopted[b], p) && adopted[b] < BIT(p + 1)))
inline beginBallot() {
  latest++;
  adopted[latest] = view.deltas;
  for (i : 1 .. latest - 1) {
    if
    :: IS_OPEN(view.head) && (view.epoch <= EPOCH_OF(view.head / 2) || !RULE(HIGHER_EPOCH)) &&
       ALLOWS(view.head / 2, i) && HAS(view.proposals, i) && COVERS(adopted[latest], adopted[i]) ->
      adopted[latest] = adopted[latest] | BIT(i)
    :: else
    fi
  }
  printf("%d begins ballot %d, and adopts the bits of %d\n", leader, latest, adopted[latest]);
  batch.head = OPEN_HEAD(latest);
  batch.epoch = MAX(view.epoch, (RULE(HEAD_HAS_TERM) -> EPOCH_OF(latest) : 0));
  batch.proposals = adopted[latest];
  batch.deltas = view.deltas;
  heads = heads | BIT(batch.head);
  epochs = epochs | BIT(batch.epoch);
  phase = ADOPTING
}

/* The nodes x and y store the batch. */
#define WAITS (phase != IDLE && phase != SETTLED && phase != PROPOSED)
#define MAY_CONFIRM_WITH_X(v) (RUNS(v) && v > x)
#define MAY_CONFIRM(v) (RUNS(v) && running >= BIT(v + 1))
inline confirm() {
  printf("%d and %d store the batch\n", x, y);
  merge(safe, batch);
  underOpenHead = underOpenHead | (IS_OPEN(batch.head) -> BIT(x) | BIT(y) : 0);
  if
  :: phase == ADOPTING ->
    noneLost = COVERS(adopted[latest], applied);
    assert(noneLost);
    apply(adopted[latest]);
    phase = (batch.deltas == adopted[latest] -> SETTLED : SECURING);
    batch.deltas = adopted[latest]
  :: phase == SECURING -> phase = SETTLED
  :: phase == PROPOSING -> apply(BIT(latest)); phase = PROPOSED
  :: phase == DRAINING -> writeClosedHead()
  :: phase == CLOSING ->
    if
    :: undrained -> apply(BIT(latest))
    :: else
    fi;
    endEngine()
  :: phase == RESERVING ->
    printf("%d changes the keys\n", leader);
    outdated = proposed & ~applied;
    awaitsCall = false;
    endEngine()
  fi
}

#define MAY_PROPOSE \
  ((phase == SETTLED || (phase == CLOSING && !HAS(proposed, latest) && !RULE(STAYS_CLOSED))) \
   && (!OLDER_RUNS || !RULE(OLDER_CLOSES)))
inline propose() {
  printf("ballot %d proposes\n", latest);
  proposed = proposed | BIT(latest);
  batch.proposals = BIT(latest);
  batch.deltas = 0;
  phase = PROPOSING
}

/* Ballot.close. It may do so at any time, since an open term or a marker can arrive late. */
#define MAY_CLOSE (phase == SETTLED || phase == PROPOSED || (phase == PROPOSING && !RULE(DRAIN_FIRST)))
inline close() {
  printf("ballot %d begins to close\n", latest);
  undrained = phase == PROPOSING;
  batch.deltas = (RULE(DELTAS_FIRST) -> applied : 0);
  phase = DRAINING
}

inline writeClosedHead() {
  batch.head = CLOSED_HEAD(latest);
  heads = heads | BIT(batch.head);
  underOpenHead = 0;
  phase = CLOSING
}

/* An orderly stop of the whole swarm hands the applied deltas over, but can leave proposals under an open head. */
inline rollBackAll() {
  printf("0 and all others are rolled back at once\n");
  leader = NOBODY;
  endEngine();
  older = 7;
  rolledBack = true;
  awaitsCall = RULE(CALL_FIRST);
  safe.deltas = applied;
  for (i : 0 .. EPOCH_OF(MAX_BALLOT)) {
    safe.epoch = (RULE(ALL_MEET) && HAS(epochs, i) -> i : safe.epoch)
  }
  skip
}

/* No survey returns a head or an epoch below those of a majority, and an applied delta stands for its proposal. */
inline forget() {
  heads = heads & ~(BIT(safe.head) - 1);
  epochs = epochs & ~(BIT(safe.epoch) - 1);
  safe.proposals = safe.proposals | safe.deltas
}

c_decl {
  \#include <stdlib.h>
  static int setting(const char *name) { return getenv(name) ? atoi(getenv(name)) : 0; }
}

/* A choice that turns out not to be allowed leads back to the same state. */
init {
  c_code {
    without = setting("WITHOUT");
    maxBallot = setting("BALLOTS");
    together = setting("TOGETHER");
  };
  do
  :: atomic {
      if
      :: leader == NOBODY && HAS_QUORUM; ANY_NODE(x, RUNS);
        if
        :: ANY_NODE(y, MAY_VOTE_FOR_X); printf("%d leads with the vote of %d\n", x, y); leader = x
        :: else
        fi
      :: d_step { leader != NOBODY && !HAS_QUORUM -> printf("%d loses its quorum\n", leader); leader = NOBODY; endEngine() }
      :: leader != NOBODY && phase == IDLE && HAS_QUORUM; survey();
        if
        :: d_step { HAS(older, leader) || !IS_OPEN(view.head) || !RULE(CLOSED_FIRST) -> beginTerm() }
        :: d_step { !HAS(older, leader) && latest < maxBallot && (IS_OPEN(view.head) || !OLDER_RUNS) -> beginBallot() }
        :: else
        fi
      :: WAITS; ANY_NODE(x, MAY_CONFIRM); ANY_NODE(y, MAY_CONFIRM_WITH_X); d_step { confirm() }
      :: d_step { MAY_PROPOSE -> propose() }
      :: d_step { MAY_CLOSE -> close() }
      :: ANY_NODE(x, MAY_STOP); d_step { stop(x) };
        if
        :: printf("%d stops, and will run the older release\n", x); older = older | BIT(x)
        :: !awaitsCall -> printf("%d stops, and will run this release\n", x); older = older & ~BIT(x)
        fi
      :: kills < (RULE(ONE_KILL) -> 1 : 2); ANY_NODE(x, RUNS); d_step { printf("%d is killed\n", x); kills++; stop(x) }
      :: ANY_NODE(x, IS_DOWN); printf("%d starts\n", x); running = running | BIT(x)
      :: d_step { together && !rolledBack && running == 7 -> rollBackAll() }
      fi;
      d_step { forget(); x = 0; y = 0; clear(view) }
    }
  od
}
