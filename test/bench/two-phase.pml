/*
 * Two-phase commit as specs/commit/two-phase-commit/two-phase-commit.ts has it, action by action, for SPIN to be timed on.
 *
 * One process whose steps are the actions, each of them one transition, so that states and transitions count as ours do. RMs
 * are bits: those that are prepared, committed, aborted (of one that works none is set), whose Prepared was sent, and whom the
 * TM has heard. The assertion is the invariant `consistent`, asked where an RM decides, since nothing else can break it.
 *
 *   spin -DN=8 -a two-phase.pml && cc -O3 -DSAFETY -o pan pan.c && ./pan -m1000 -w24
 */
#ifndef N
#define N 8
#endif
#define EVERYONE ((1 << N) - 1)
#define WORKING(rm) (((prepared | committed | aborted) & rm) == 0)

mtype = { init_, committed_, aborted_ };

short prepared, committed, aborted, sentPrepared, heard;
bool sentCommit, sentAbort;
mtype tm = init_;

inline commits(rm) {
  prepared = prepared & ~rm;
  aborted = aborted & ~rm;
  committed = committed | rm;
  assert(aborted == 0)
}

inline aborts(rm) {
  prepared = prepared & ~rm;
  committed = committed & ~rm;
  aborted = aborted | rm;
  assert(committed == 0)
}

#define ACTIONS_OF(rm) \
  :: d_step { WORKING(rm) -> prepared = prepared | rm; sentPrepared = sentPrepared | rm } \
  :: d_step { WORKING(rm) -> aborts(rm) } \
  :: d_step { tm == init_ && (sentPrepared & rm) -> heard = heard | rm } \
  :: d_step { sentCommit -> commits(rm) } \
  :: d_step { sentAbort -> aborts(rm) }

active proctype twoPhaseCommit() {
  do
  :: d_step { tm == init_ && heard == EVERYONE -> tm = committed_; sentCommit = true }
  :: d_step { tm == init_ -> tm = aborted_; sentAbort = true }
  ACTIONS_OF(1)
#if N > 1
  ACTIONS_OF(2)
#endif
#if N > 2
  ACTIONS_OF(4)
#endif
#if N > 3
  ACTIONS_OF(8)
#endif
#if N > 4
  ACTIONS_OF(16)
#endif
#if N > 5
  ACTIONS_OF(32)
#endif
#if N > 6
  ACTIONS_OF(64)
#endif
#if N > 7
  ACTIONS_OF(128)
#endif
#if N > 8
  ACTIONS_OF(256)
#endif
  od
}
