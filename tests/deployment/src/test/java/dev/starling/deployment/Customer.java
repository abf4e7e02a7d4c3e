package dev.starling.deployment;

import dev.starling.deployment.BookingApi.Answer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A client of {@code examples/bookings}. It makes one booking after another, and repeats each on
 * any instance until it has a final answer. Some it sends twice at once, and some again afterwards.
 * Records each {@link Attempt}, and {@code opening BEGIN STATUS INSTANCE SHOW SEATS}.
 */
final class Customer implements Runnable {
  /** Each such period has a show of its own, which about sells out. */
  private static final Duration SALE = Duration.ofSeconds(20);

  private static final int SEATS = 50;
  private static final long RETRY_MILLIS = 700;

  private final String tenant;
  private final String name;
  private final long pauseMillis;
  private final Fleet fleet;
  private final History history;
  private final BoxOffice office;
  private final Random random;
  private final AtomicInteger finished = new AtomicInteger();
  private volatile boolean stopping;

  Customer(
      String tenant, long pauseMillis, Fleet fleet, History history, BoxOffice office, long seed) {
    this.tenant = tenant;
    this.pauseMillis = pauseMillis;
    this.office = office;
    this.fleet = fleet;
    this.history = history;
    name = Long.toHexString(seed);
    random = new Random(seed);
  }

  /** Returns how many bookings have a final answer. */
  int finished() {
    return finished.get();
  }

  /** Lets it end after its present booking. */
  void stop() {
    stopping = true;
  }

  @Override
  public void run() {
    try {
      long opened = -1;
      while (!stopping) {
        long sale = System.currentTimeMillis() / SALE.toMillis();
        String show = "show-" + sale;
        if (sale != opened) {
          open(show, Instant.ofEpochMilli((sale + 1) * SALE.toMillis()));
          opened = sale;
        }
        book(show, name + "-" + finished.get());
        finished.incrementAndGet();
        Thread.sleep(pauseMillis);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void open(String show, Instant ends) throws InterruptedException {
    while (true) {
      Instance instance = anyInstance();
      String begin = Event.seconds(history.nowMicros());
      String path = "/shows/" + show + "?seats=" + SEATS + "&ends=" + ends;
      int status = BookingApi.put(instance, path).status();
      history.add("opening", begin, status, instance, show, SEATS);
      if (status == BookingApi.OK) {
        office.expect(show);
        return;
      }
      Thread.sleep(RETRY_MILLIS);
    }
  }

  private void book(String show, String key) throws InterruptedException {
    CompletableFuture<?> doubleClick =
        random.nextInt(8) == 0
            ? CompletableFuture.runAsync(() -> attempt(show, key), task -> new Thread(task).start())
            : CompletableFuture.completedFuture("none");
    while (!attempt(show, key).isFinal()) {
      Thread.sleep(RETRY_MILLIS);
    }
    doubleClick.join();
    if (random.nextInt(6) == 0) {
      attempt(show, key);
    }
  }

  private Answer attempt(String show, String key) {
    Instance instance = anyInstance();
    String begin = Event.seconds(history.nowMicros());
    long firstWindow = window();
    Answer answer = BookingApi.book(instance, show, tenant, key);
    String seat = answer.status() == BookingApi.BOOKED ? answer.body().replaceAll("\\D", "") : "0";
    history.add(
        "booking",
        begin,
        answer.status(),
        instance,
        tenant + "/" + key,
        show,
        seat,
        answer.replayed(),
        firstWindow,
        window(),
        answer.status() == BookingApi.NO_ANSWER ? answer.body() : "");
    return answer;
  }

  private Instance anyInstance() {
    List<Instance> serving = fleet.serving();
    return serving.get(random.nextInt(serving.size()));
  }

  private static long window() {
    return System.currentTimeMillis() / BookingApi.WINDOW.toMillis();
  }
}
