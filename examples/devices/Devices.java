import dev.starling.core.api.Quorum;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.swarm.Shards;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.TaskTerm;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** One of three services that share the polling of 1,000 devices. */
public class Devices {
  static final List<String> DEVICES =
      IntStream.range(0, 1_000).mapToObj(n -> "meter-" + n).toList();

  /** Polls each device of this node's shards once a second. */
  public static Shards pollOwnDevices(Swarm swarm, BiConsumer<String, TaskTerm> poll) {
    Shards shards = swarm.shards("devices", 64);
    shards.whileOwner(
        (shard, term) -> {
          List<String> own = DEVICES.stream().filter(id -> shards.shardOf(id) == shard).toList();
          while (term.isCurrent()) {
            own.forEach(device -> poll.accept(device, term));
            term.sleep(Duration.ofSeconds(1));
          }
        });
    return shards;
  }

  public static void main(String[] args) throws InterruptedException {
    Swarm swarm =
        Swarm.builder()
            .name(args[0] + "@127.0.0.1")
            .cookie(System.getenv("DEVICES_COOKIE"))
            .discovery(Epmd.hosts("a@127.0.0.1", "b@127.0.0.1", "c@127.0.0.1"))
            .quorum(Quorum.majorityOf(3))
            .start();
    // A real service reads the device here, and stores the reading with term.token().
    Shards shards = pollOwnDevices(swarm, (device, term) -> {});

    for (long shown = 0; ; Thread.sleep(500)) {
      List<Integer> owned = shards.owned();
      long polled = DEVICES.stream().filter(id -> owned.contains(shards.shardOf(id))).count();
      if (polled != shown) {
        System.out.println(
            args[0] + " polls " + polled + " devices in " + owned.size() + " shards");
        shown = polled;
      }
    }
  }
}
