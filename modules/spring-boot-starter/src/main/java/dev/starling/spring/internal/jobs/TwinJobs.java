package dev.starling.spring.internal.jobs;

import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Token;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.JobView;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns if a job of a {@link Deputy} may also run under another name. Nodes announce only hashes of
 * names, so any job that runs in the swarm and is unknown here could be that twin.
 */
final class TwinJobs {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  private final Swarm swarm;
  private final Collection<Job> own;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  // What was checked last. Belongs to the thread of the deputy.
  private List<String> lastRunning = List.of();
  private JobView lastView = JobView.NONE;

  /**
   * Creates the check.
   *
   * @param own a live view of the jobs of this instance
   */
  TwinJobs(Swarm swarm, Collection<Job> own) {
    this.swarm = swarm;
    this.own = own;
  }

  /** Checks the jobs that this instance runs as a deputy. Does not block. */
  void check(List<String> running, JobView view) {
    boolean isSame = running.equals(lastRunning) && view.equals(lastView);
    lastRunning = running;
    lastView = view;
    Token command = view.command();
    List<Integer> theirs = view.jobs();
    if (isSame || command == null || theirs == null || warned.containsAll(running)) {
      return;
    }
    if (!theirs.stream().allMatch(this::isKnown)) {
      warn(running, "the commander " + command.node() + " runs a job");
      return;
    }
    var unused =
        swarm
            .locks()
            .thenAccept(locks ->
                locks.stream()
                    .filter(this::isOfUnknownJob)
                    .findAny()
                    .ifPresent(lock -> warn(running, lock.node() + " runs a job")));
  }

  private boolean isKnown(int hash) {
    return hash == JobView.STARTING.hashCode()
        || own.stream().anyMatch(job -> job.name.hashCode() == hash);
  }

  private boolean isOfUnknownJob(HeldLock lock) {
    return lock.name().startsWith(Job.LOCK_PREFIX)
        && own.stream().noneMatch(job -> job.lock().equals(lock.name()));
  }

  private void warn(List<String> running, String other) {
    if (warned.addAll(running)) {
      LOG.log(
          Level.WARNING,
          "this instance runs {0}, and {1} that is unknown here. If only the application, class or"
              + " method has another name there, the job runs twice: give it that name with"
              + " @CommanderOnly(name = \"APPLICATION/CLASS.METHOD\"), or set"
              + " starling.deputies=false. If the jobs differ, starling.deputies=true ends this"
              + " warning",
          String.join(", ", running),
          other);
    }
  }
}
