package dev.starling.app.cli.node;

import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.EnumNames;
import dev.starling.app.cli.options.Word;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.discovery.kubernetes.KubernetesLeases;
import dev.starling.erldist.input.TypedValues;
import dev.starling.swarm.LeaseStore;
import dev.starling.swarm.SwarmBuilder;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options for the election of a commander. */
public final class TopologyOptions {
  @Option(
      names = "--voters",
      paramLabel = "NUMBER",
      converter = VoterCount.class,
      description =
          "Elect the commander by a majority of this many voters, such as 3. The swarm chooses"
              + " them, and replaces those that leave or die (default: no vote, each partition has"
              + " its own commander).")
  private @Nullable Integer voters;

  @Option(
      names = "--leases",
      paramLabel = "STORE",
      converter = StoreConverter.class,
      description =
          "kubernetes: keep the commander's lease in the Kubernetes API instead of voting. Works"
              + " with any number of nodes.")
  private @Nullable Store store;

  @Option(
      names = "--lease-name",
      converter = Word.class,
      paramLabel = "NAME",
      description =
          "Name of the Lease object, which no other swarm in the namespace may use (default: the"
              + " value of --swarm, or starling).")
  private @Nullable String leaseName;

  @Option(
      names = "--lease",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "The lease time: how long a commander may lead without a renewal, 100ms to 1h. After a"
              + " crash, nobody commands for a little longer than this (default: --suspect-after).")
  private @Nullable Duration lease;

  @Option(
      names = "--join-only",
      fallbackValue = "true",
      description =
          "Never help to found a swarm. Set it once the swarm runs, so that new nodes that are cut"
              + " off cannot elect a second commander.")
  private boolean joinOnly;

  @Option(
      names = "--leave-timeout",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "How long a node that is stopped may take to hand over its command, vote and data. Keep"
              + " it below the time after which the process is killed (default: ${DEFAULT-VALUE}).")
  private Duration leaveTimeout = Lifecycle.DEFAULT_LEAVE_TIMEOUT;

  @Option(
      names = "--quorum-size",
      paramLabel = "VOTERS",
      converter = QuorumSize.class,
      description =
          "For a fixed set of nodes, in place of --voters: number of votes that a commander needs,"
              + " including its own. Must be the same on all"
              + " nodes, and more than half of the voters. Above 1, locks, shards and atomic calls"
              + " are refused. 1: no vote, each partition has its own commander (default: 1).")
  private @Nullable Integer quorumSize;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      converter = StartRole.class,
      defaultValue = "auto",
      description =
          "auto; observer: neither votes nor becomes commander; relay: preferred to forward"
              + " messages for others (default: ${DEFAULT-VALUE}).")
  private Role role = Role.AUTO;

  static final class QuorumSize implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return TypedValues.whole(text, 1, Integer.MAX_VALUE)
          .orElseThrow(() -> new TypeConversionException("a number of voters, 1 or more"));
    }
  }

  static final class StartRole implements ITypeConverter<Role> {
    @Override
    public Role convert(String text) {
      try {
        return TopologyConfig.DEFAULT
            .withRole(Role.of(TypedValues.word(text).toLowerCase(Locale.ROOT)))
            .role();
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException("auto, observer or relay");
      }
    }
  }

  public static final class VoterCount implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return TypedValues.whole(text, 1, Quorum.MAX_SEATS)
          .orElseThrow(() ->
              new TypeConversionException("a number of voters from 1 to " + Quorum.MAX_SEATS));
    }
  }

  private enum Store {
    KUBERNETES
  }

  private static final class StoreConverter extends EnumNames<Store> {
    StoreConverter() {
      super(Store.class);
    }
  }

  Duration leaveTimeout() {
    return leaveTimeout;
  }

  /**
   * Applies the options.
   *
   * @throws IllegalArgumentException if they contradict each other
   */
  void applyTo(SwarmBuilder builder, @Nullable String swarmName) {
    boolean hasQuorum = quorumSize != null && quorumSize > 1;
    if ((voters == null ? 0 : 1) + (store == null ? 0 : 1) + (hasQuorum ? 1 : 0) > 1) {
      throw new IllegalArgumentException(
          "--voters, --leases and --quorum-size each decide how the commander is chosen; give only one");
    }
    if (leaseName != null && store == null) {
      throw new IllegalArgumentException("--lease-name needs --leases kubernetes");
    }
    if (quorumSize != null) {
      builder.quorumSize(quorumSize);
    }
    builder.role(role).joinOnly(joinOnly).leaveTimeout(leaveTimeout);
    if (voters != null) {
      builder.quorum(Quorum.majorityOf(voters));
    }
    if (lease != null) {
      builder.lease(lease);
    }
    if (store != null) {
      String name = leaseName != null ? leaseName : swarmName != null ? swarmName : "starling";
      builder.leases(kubernetes(name));
    }
  }

  private static LeaseStore kubernetes(String name) {
    try {
      return KubernetesLeases.inCluster(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--lease-name: " + e.getMessage(), e);
    } catch (IllegalStateException e) {
      throw new IllegalArgumentException("--leases: " + e.getMessage(), e);
    }
  }
}
