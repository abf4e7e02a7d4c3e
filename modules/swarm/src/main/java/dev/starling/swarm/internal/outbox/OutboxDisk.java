package dev.starling.swarm.internal.outbox;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.core.message.LockMessage.Stored;
import dev.starling.core.outbox.Handled;
import dev.starling.core.outbox.Handlers;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.core.outbox.OutboxManager;
import dev.starling.core.outbox.OutboxStore;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.journal.Storage;
import dev.starling.swarm.internal.outbox.Change.Place;
import dev.starling.swarm.internal.outbox.Change.Row;
import dev.starling.swarm.internal.outbox.Requests.Addition;
import dev.starling.swarm.internal.outbox.Requests.Round;
import dev.starling.swarm.internal.outbox.Requests.Taking;
import dev.starling.swarm.internal.wire.OutboxCodec;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The store of an outbox. Requests that arrive while the disk is busy share its next sync. It has
 * no thread or clock of its own, so the simulator runs it, too.
 */
public final class OutboxDisk implements OutboxStore {
  private static final String ENDS_SOON = ". This problem ends after two minutes";
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** After so many retries, a body is damaged if it cannot be read right after a write. */
  private static final int READ_RETRIES = 120;

  /** So many calls of {@link #peek} may wait for the disk. */
  private static final int MAX_PEEKS = 32;

  /** Runs tasks one at a time, where they may block. */
  public interface Worker {
    void runAfter(Duration delay, Runnable task);

    /** Runs a task, and keeps the caller until {@code done} opens, but only for a short time. */
    void runForReader(Runnable task, CountDownLatch done);
  }

  private interface Step {
    void run() throws IOException;
  }

  private final String directory;
  private final Index index;
  private final OutboxFiles files;
  private final Requests requests = new Requests();
  private final LongSupplier usableBytes;
  private final Worker worker;
  private final Deferral deferral;
  private final Semaphore peeks = new Semaphore(MAX_PEEKS);
  private final AtomicLong retries = new AtomicLong();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicLong scheduledAttempts = new AtomicLong();
  private final AtomicLong endedAttempts = new AtomicLong();
  private Consumer<BiConsumer<SwarmCore, Now>> inputs = input -> {};
  private OutboxFiles.Loss loss = new OutboxFiles.Loss(0, false);

  /** Damage that is reported again, with advice, once the journal is usable. */
  private @Nullable String unrepaired;

  /** Whether files were kept because of damage. */
  private boolean damaged;

  /** Whether the last round has left work undone. Only the worker uses it. */
  private boolean failing;

  private boolean retrying;

  /** Whether the receiver of the next message is ready. Only the event loop uses it. */
  private boolean departureExpected;

  /** Creates an empty store, which first touches the disk when it has something to write. */
  public OutboxDisk(Storage storage, LongSupplier usableBytes, OutboxLimits limits, Worker worker) {
    this.directory = storage.path("");
    this.index = new Index(limits);
    this.files = new OutboxFiles(storage, index);
    this.usableBytes = usableBytes;
    this.worker = worker;
    this.deferral = new Deferral(worker, this::schedule);
  }

  /**
   * Reads what earlier processes have stored.
   *
   * @throws IllegalArgumentException if a later release has written it
   */
  public void open() throws IOException {
    loss = files.open();
    damaged = files.hasDamagedFiles();
    index.follow(usableBytes.getAsLong());
  }

  /** Starts the outbox of a core, before its first input. */
  public void start(
      OutboxManager outbox, Now now, Handlers handlers, Consumer<BiConsumer<SwarmCore, Now>> loop) {
    inputs = loop;
    outbox.start(now, this, index.begin(), handlers);
    if (loss.isCut()) {
      worker.runAfter(Duration.ZERO, this::reportCut);
      schedule();
    }
    long lostRecords = loss.isCut() ? 0 : loss.records();
    if (damaged || lostRecords > 0) {
      String text =
          lostRecords == 0
              ? "files of the outbox were damaged, so messages or outcomes may be lost"
              : "the journal of the outbox was damaged, and has lost at least "
                  + lostRecords
                  + " of its records, which may be messages or outcomes";
      worker.runAfter(Duration.ZERO, () -> reportDamage(text));
      schedule();
    }
  }

  private void reportCut() {
    String text =
        ("the last records in "
                + directory
                + " were unreadable. That is harmless after a power cut;")
            + " otherwise check the disk, and look for lost orders with \"starling recover\""
            + ENDS_SOON;
    inputs.accept((core, now) ->
        core.problems()
            .occurred(now, ProblemCause.OUTBOX_DAMAGED, "the end of the outbox's log", 1, text));
  }

  private void reportDamage(String text) {
    var unused = attempt(() -> damaged = files.hasDamagedFiles());
    if (damaged && !files.isUsable()) {
      unrepaired = text;
      lasts(
          ProblemCause.OUTBOX_DAMAGED,
          directory,
          text + "; the outbox needs all its files until it can write again");
    } else if (damaged) {
      String advice =
          "; check your orders with \"starling recover\" and by the outcome \"damaged\","
              + " and then move the files *.damaged* away, which ends this problem";
      lasts(ProblemCause.OUTBOX_DAMAGED, directory, text + advice);
    } else {
      occurred(ProblemCause.OUTBOX_DAMAGED, text + ENDS_SOON);
    }
  }

  /** Notices what others have done to the disk. A task for the worker. */
  void inspect() {
    index.follow(usableBytes.getAsLong());
    if (damaged && attempt(() -> damaged = files.hasDamagedFiles()) == null && !damaged) {
      inputs.accept((core, now) -> core.problems().solved(ProblemCause.OUTBOX_DAMAGED, directory));
    }
  }

  /** Brings deferred outcomes into the index for a reader. Not for the event loop. */
  void catchUp() {
    CountDownLatch written = deferral.watch();
    if (written.getCount() > 0) {
      worker.runForReader(this::writeDeferred, written);
      written.countDown(); // A disk that hangs delays only one read.
    }
  }

  /** The JVM shuts down without closing this store, so no change waits for a later sync. */
  public void stopDeferring() {
    deferral.end();
  }

  /** See {@link Deferral#hurry}. */
  List<LetterId> hurry() {
    return deferral.hurry();
  }

  private void writeDeferred() {
    CountDownLatch written = deferral.beginRound();
    Round round = requests.nextChanges();
    if (attempt(() -> files.write(List.copyOf(round.changes().values()))) != null) {
      requests.repeat(round);
    }
    release(written);
    schedule();
  }

  private static void release(@Nullable CountDownLatch readers) {
    if (readers != null) {
      readers.countDown();
    }
  }

  Index index() {
    return index;
  }

  /** Reads pending bodies by id for an operator. Unlike {@link #take}, it marks nothing. */
  CompletableFuture<Map<String, Value>> peek(List<LetterId> ids) {
    if (!peeks.tryAcquire()) {
      return CompletableFuture.failedFuture(new IOException("the disk does not keep up"));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          peeks.release();
          List<Row> rows = pendingOf(new Taking(ids, unused -> {}, 0));
          Map<Place, byte[]> read = files.salvageBodies(rows);
          Map<String, Value> bodies = new HashMap<>();
          for (Row row : rows) {
            bodies.computeIfAbsent(
                row.letter().id().toString(), id -> decode(read.get(row.place())));
          }
          return bodies;
        },
        task -> worker.runAfter(Duration.ZERO, task));
  }

  @Override
  public void add(
      Letter letter, Value body, @Nullable LetterKey key, ClockMark clock, Stored done) {
    requests.add(new Addition(letter, body, key, clock, departureExpected, done));
    departureExpected = false;
    schedule();
  }

  @Override
  public void expectDeparture() {
    departureExpected = true;
  }

  @Override
  public void take(List<LetterId> ids, Consumer<Map<LetterId, Value>> done) {
    requests.add(new Taking(ids, done, retries.get()));
    schedule();
  }

  @Override
  public void end(LetterId id, State state, boolean mayHaveArrived) {
    requests.put(id, new Change.Status(id, state, mayHaveArrived));
    if (state != State.DELIVERED || !deferral.defersOutcome(id)) {
      schedule();
    }
  }

  @Override
  public void note(ClockMark clock) {
    requests.put(clock.series(), new Change.Clock(clock));
    schedule();
  }

  @Override
  public void note(Handled handled) {
    requests.put(handled.key(), new Change.Received(handled));
    if (!deferral.defersNote()) {
      schedule();
    }
  }

  @Override
  public void sync(Stored done) {
    requests.addSync(done);
    schedule();
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      scheduledAttempts.incrementAndGet();
      worker.runAfter(
          Duration.ZERO,
          () -> {
            try {
              work();
            } finally {
              endedAttempts.incrementAndGet();
            }
          });
    }
  }

  @Override
  public boolean isBusy() {
    return endedAttempts.get() < scheduledAttempts.get();
  }

  @Override
  public long attempts() {
    return endedAttempts.get();
  }

  private void work() {
    scheduled.set(false);
    CountDownLatch written = deferral.beginRound();
    if (!perform(requests.next(), written) && !retrying) {
      retrying = true;
      worker.runAfter(
          RETRY,
          () -> {
            retrying = false;
            retries.incrementAndGet();
            schedule();
          });
    }
    if (unrepaired != null && files.isUsable()) {
      reportDamage(unrepaired);
      unrepaired = null;
    }
    if (requests.hasAdditions()) {
      schedule();
    }
  }

  /** Returns false if work is left for another attempt. */
  private boolean perform(Round round, @Nullable CountDownLatch written) {
    Map<LetterId, OutboxException> refusals = new HashMap<>();
    List<Change> changes = new ArrayList<>(round.changes().values());
    String failure = attempt(() -> admit(round.additions(), changes, refusals));
    refuse(round, refusals, Reason.DISK, failure);
    round.takings().forEach(taking -> changes.addAll(marksOf(taking)));
    failure = attempt(() -> files.write(changes));
    release(written);
    refuse(round, refusals, Reason.UNCERTAIN, failure);
    answer(round, refusals, failure == null ? null : refusal(Reason.DISK, failure));
    if (failure != null) {
      requests.repeat(round);
      return report(failure);
    }
    for (Taking taking : round.takings()) {
      String unread = attempt(() -> read(taking));
      if (unread != null) {
        requests.add(taking);
        failure = unread;
      }
    }
    String untidy = attempt(files::tidy);
    return report(failure == null ? untidy : failure);
  }

  /**
   * Returns why a step has failed; null if it has not. No failure may leave a request unanswered.
   */
  private @Nullable String attempt(Step step) {
    try {
      step.run();
      return null;
    } catch (IOException e) {
      return files.describe(e);
    } catch (RuntimeException | OutOfMemoryError e) {
      return directory + ": " + e;
    }
  }

  private static void refuse(
      Round round,
      Map<LetterId, OutboxException> refusals,
      Reason reason,
      @Nullable String failure) {
    if (failure != null) {
      OutboxException refusal = refusal(reason, failure);
      round.additions().forEach(each -> refusals.putIfAbsent(each.letter().id(), refusal));
    }
  }

  /** Adds the records of the messages that fit to the changes, and refuses the others. */
  private void admit(
      List<Addition> additions, List<Change> changes, Map<LetterId, OutboxException> refusals)
      throws IOException {
    index.follow(usableBytes.getAsLong());
    if (additions.isEmpty()) {
      return;
    }
    Intake intake = new Intake(additions, refusals);
    if (!index.admit(intake) && !changes.isEmpty()) {
      // Deferred outcomes may free the space.
      files.write(changes);
      changes.clear();
      var unused = attempt(files::tidy); // The end of the round reports a failure.
      index.follow(usableBytes.getAsLong());
      index.admit(intake);
    }
    changes.addAll(intake.writeBodies(files));
  }

  private List<Change.Status> marksOf(Taking taking) {
    return pendingOf(taking).stream()
        .filter(row -> !row.mayHaveArrived() || isLastTry(taking))
        .map(row -> new Change.Status(row.letter().id(), State.PENDING, true))
        .toList();
  }

  private List<Row> pendingOf(Taking taking) {
    List<Row> rows = new ArrayList<>();
    for (LetterId id : taking.ids()) {
      Row row = index.find(id);
      if (row != null && row.state() == State.PENDING) {
        rows.add(row);
      }
    }
    return rows;
  }

  private void read(Taking taking) throws IOException {
    List<Row> rows = pendingOf(taking);
    Map<Place, byte[]> read =
        isLastTry(taking) ? files.salvageBodies(rows) : files.readBodies(rows);
    Map<LetterId, Value> bodies = new HashMap<>();
    for (Row row : rows) {
      Value body = decode(read.get(row.place()));
      if (body == null) {
        files.preserve(row);
        reportDamage("the body of the message " + row.letter().id() + " is damaged");
      } else {
        bodies.put(row.letter().id(), body);
      }
    }
    inputs.accept((core, now) -> taking.done().accept(bodies));
  }

  private boolean isLastTry(Taking taking) {
    return retries.get() - taking.retriesBefore() >= READ_RETRIES;
  }

  private static @Nullable Value decode(byte @Nullable [] body) {
    try {
      return body == null ? null : ValueCodec.fromExactTerm(OutboxCodec.toTerm(body));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private void answer(
      Round round, Map<LetterId, OutboxException> refusals, @Nullable OutboxException failure) {
    refusals.values().stream()
        .filter(refusal -> refusal.reason() != Reason.TOO_LARGE)
        .findAny()
        .ifPresent(refusal ->
            occurred(ProblemCause.OUTBOX_FULL, "a message was refused: " + refusal.getMessage()));
    if (round.additions().isEmpty() && round.syncs().isEmpty()) {
      return;
    }
    inputs.accept((core, now) -> {
      for (Addition each : round.additions()) {
        each.done().handle(refusals.get(each.letter().id()));
      }
      round.syncs().forEach(done -> done.handle(failure));
    });
  }

  private static OutboxException refusal(Reason reason, String failure) {
    String doubt = reason == Reason.UNCERTAIN ? "; the message may be stored nevertheless" : "";
    return new OutboxException(reason, "the outbox cannot write: " + failure + doubt);
  }

  private void lasts(ProblemCause cause, String subject, String text) {
    inputs.accept((core, now) -> core.problems().report(now.epochMillis(), cause, subject, text));
  }

  private void occurred(ProblemCause cause, String text) {
    inputs.accept((core, now) -> core.problems().occurred(now, cause, directory, 1, text));
  }

  /** Returns whether the disk works. */
  private boolean report(@Nullable String failure) {
    if (failure != null) {
      String text = "the outbox waits for its disk; free space or repair " + failure;
      lasts(ProblemCause.OUTBOX_DISK, directory, text);
    } else if (failing) {
      inputs.accept((core, now) -> core.problems().solved(ProblemCause.OUTBOX_DISK, directory));
    }
    failing = failure != null;
    return !failing;
  }

  /** A task has ended with an unexpected error, so some requests will get no answer. */
  void handleError(Throwable error) {
    String text = "the outbox has stopped some of its work; restart the node: " + error;
    lasts(ProblemCause.OUTBOX_DISK, "outbox", text);
  }

  /** Writes the outcomes that wait, and unlocks the directory. The worker's last task. */
  public void close() throws IOException {
    try {
      Collection<Change> last = requests.next().changes().values();
      if (!last.isEmpty()) {
        files.write(List.copyOf(last));
      }
    } finally {
      release(deferral.beginRound());
      files.close();
    }
  }
}
