package dev.starling.spring;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.callback.Advice;
import dev.starling.spring.internal.jobs.CommanderJobs;
import dev.starling.spring.internal.jobs.CommanderOnlyPostProcessor;
import dev.starling.spring.internal.locks.QuorumCheck;
import dev.starling.spring.internal.locks.SchedulerCheck;
import dev.starling.spring.internal.node.BuildNodes;
import dev.starling.spring.internal.node.MessageLifecycle;
import dev.starling.spring.internal.node.NodeShutdown;
import dev.starling.spring.internal.node.SoloNode;
import dev.starling.spring.internal.node.SwarmLifecycle;
import dev.starling.spring.internal.node.TagGate;
import dev.starling.spring.internal.node.TestNode;
import dev.starling.spring.internal.settings.AbsentValues;
import dev.starling.spring.internal.settings.DiscoverySettings;
import dev.starling.spring.internal.settings.EmptyGuards;
import dev.starling.spring.internal.settings.NodeEnabled;
import dev.starling.spring.internal.settings.PodSettings;
import dev.starling.spring.internal.settings.PropertyAdvice;
import dev.starling.spring.internal.settings.Settings;
import dev.starling.spring.internal.settings.TagSettings;
import dev.starling.spring.internal.settings.TestIsolation;
import dev.starling.spring.internal.settings.TypedProperties;
import dev.starling.spring.internal.shards.ShardOwners;
import dev.starling.spring.internal.support.BuildPhase;
import dev.starling.spring.internal.topics.TopicListeners;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.BuilderAccess;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Starts a node, publishes its events, and runs the annotated methods.
 *
 * <h2>The start</h2>
 *
 * <p>Messages from an outbox wait until all beans exist and the runners have returned. A runner
 * might itself be waiting for a message, so delivery also begins 2 s after a runner last registered
 * a handler, and at the latest when the runners have taken 5 s. The log warns when one bean has
 * held stored messages up for 5 s, and of an {@code EventListener} for {@code MessageReceived}.
 *
 * <p>The tags of the properties and of the builder are announced when the context is refreshed.
 * That happens earlier if the program sets, removes, searches or watches tags, or reads those of
 * another node. It also happens, with a warning, if no bean has been created for 30 s. A bean that
 * sends, publishes or calls does not announce them, so its receiver does not see them yet.
 *
 * <h2>Tests</h2>
 *
 * <p>Unless {@code starling.test.isolated} is false, the node of a test treats the application's
 * files and the environment variables as follows. Properties of the test and of the JVM still
 * count, and so does a {@link SwarmBuilderCustomizer}.
 *
 * <ul>
 *   <li>It ignores the name, discovery, voters, leases, the role, {@code join-only}, addresses,
 *       ports, TLS and rights. {@code epmd-port} stays.
 *   <li>For {@code data-directory} or {@code durable-acks}, it gets a temporary folder, which is
 *       deleted when the context closes. The outbox needs it.
 *   <li>For {@code cookie-file}, or a {@code cookie} that is empty or only a placeholder, it uses
 *       {@code ~/.erlang.cookie}, or a random cookie if it cannot.
 *   <li>It ignores {@code leaf}, unless the test gives it bases or discovery. A test that calls
 *       {@code connect} instead must set {@code starling.leaf} itself.
 *   <li>A file of the HTTP API that does not exist counts as absent, and so does a token that is
 *       empty or only a placeholder.
 *   <li>A tag, number, duration, switch or choice with an unresolved placeholder counts as absent.
 * </ul>
 *
 * <h2>Training runs</h2>
 *
 * <p>With {@code -Dspring.context.exit=onRefresh}, each bean {@code Swarm} is a node that listens
 * on loopback and meets no other. That includes a bean that the application declares with this
 * type. Customizers are not applied. The node grants locks, and starts no job, singleton or shard.
 * It has no shared data and no data directory. Its outbox accepts each message and discards it, so
 * that message has no outcome.
 *
 * <p>A checkpoint, or a JVM option that records an archive, does not count. Such a process goes on
 * to serve, so it starts the real node. Spring's AOT processing starts no real node.
 */
@AutoConfiguration
@Conditional(NodeEnabled.class)
@EnableConfigurationProperties({
  SwarmProperties.class,
  NodeProperties.class,
  TlsProperties.class,
  HttpProperties.class,
  WorkProperties.class
})
@Import({BuiltProperties.Recorder.class, SwarmLockAutoConfiguration.Methods.class})
public class SwarmAutoConfiguration {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  @Bean(destroyMethod = "close")
  @ConditionalOnMissingBean
  Swarm swarm(
      SwarmProperties properties,
      NodeProperties node,
      TlsProperties tls,
      ConfigurableEnvironment environment,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<SwarmBuilderCustomizer> customizers,
      TestNode test) {
    if (BuildPhase.isActive()) {
      // AOT processing has no BuildNodes, and creates the beans that a post-processor needs.
      return new SoloNode().start(environment);
    }
    boolean isTest = TestIsolation.isActive(environment);
    SwarmBuilder builder = Swarm.builder();
    DiscoverySettings discovery = new DiscoverySettings(properties.discovery(), environment);
    PropertyCheck check = new PropertyCheck(environment, discovery);
    PodSettings pod = new PodSettings(environment, discovery);
    check.refuseUnknown();
    // A customizer may supply what a property needs, and a test takes it away on purpose.
    if (customizers.stream().findAny().isEmpty() && !isTest) {
      check.ineffective().forEach(SwarmAutoConfiguration::warn);
      pod.warning().ifPresent(SwarmAutoConfiguration::warn);
    }
    PropertyAdvice advice = new PropertyAdvice(check.names());
    Advice.reword(advice);
    try {
      if (isTest) {
        builder.quorum(Quorum.ONE); // In place of the voters that the test has taken away.
      } else {
        EmptyGuards.refuse(environment);
      }
      node.applyTo(builder);
      Settings.apply(properties, pod, builder);
      TagSettings.read(environment).forEach(builder::tag);
      tls.applyTo(builder, bundles::getObject, environment);
      if (!pod.discoversByLease()) {
        discovery.applyTo(builder);
      }
      if (isTest) {
        boolean durableAcks = Boolean.TRUE.equals(node.durableAcks());
        test.complete(builder, !discovery.isOff(), properties.dataDirectory(), durableAcks);
      }
      customizers.orderedStream().forEach(each -> each.customize(builder));
      if (isTest) {
        return test.start(builder, Boolean.TRUE.equals(node.leaf()));
      }
      pod.requireDiscovery(BuilderAccess.settingsOf(builder));
      return builder.start();
    } catch (RuntimeException e) {
      throw advice.explain(e);
    }
  }

  @Bean
  TestNode starlingTestNode(ConfigurableEnvironment environment) {
    return new TestNode(environment);
  }

  @Bean
  static BuildNodes starlingBuildNodes(ConfigurableEnvironment environment) {
    return new BuildNodes(environment);
  }

  @Bean
  static ConfigurationPropertiesBindHandlerAdvisor swarmPropertyForms(
      ConfigurableEnvironment environment) {
    // A build uses none of the values.
    Consumer<String> warnings = BuildPhase.isActive() ? text -> {} : SwarmAutoConfiguration::warn;
    return parent -> new TypedProperties(new AbsentValues(parent, environment), warnings);
  }

  private static void warn(String text) {
    LOG.log(System.Logger.Level.WARNING, text);
  }

  @Bean
  SwarmLifecycle swarmLifecycle(
      Swarm swarm,
      ConfigurableApplicationContext context,
      CommanderJobs jobs,
      NodeShutdown shutdown) {
    return new SwarmLifecycle(swarm, context, jobs, shutdown);
  }

  @Bean
  static MessageLifecycle.Gate starlingMessageGate() {
    return new MessageLifecycle.Gate();
  }

  @Bean
  static TagGate starlingTagGate(ConfigurableApplicationContext context) {
    return new TagGate(context);
  }

  @Bean
  MessageLifecycle starlingMessageLifecycle(
      Swarm swarm,
      MessageLifecycle.Gate gate,
      ConfigurableApplicationContext context,
      WorkProperties work,
      NodeShutdown shutdown) {
    return new MessageLifecycle(swarm, gate, context, work.shutdown(), shutdown);
  }

  @Bean
  NodeShutdown starlingNodeShutdown(
      Swarm swarm, ConfigurableApplicationContext context, WorkProperties work) {
    return new NodeShutdown(context, swarm, work.shutdown());
  }

  @Bean
  CommanderJobs commanderJobs(
      Swarm swarm, ConfigurableApplicationContext context, WorkProperties work) {
    return new CommanderJobs(swarm, context, work.deputies());
  }

  @Bean
  TopicListeners starlingTopicListeners(Swarm swarm, ConfigurableApplicationContext context) {
    return new TopicListeners(context, subscribe -> subscribe.apply(swarm));
  }

  @Bean
  ShardOwners starlingShardOwners(Swarm swarm, ConfigurableApplicationContext context) {
    return new ShardOwners(
        context, (name, count, task) -> swarm.shards(name, count).whileOwner(task));
  }

  @Bean
  SchedulerCheck starlingSchedulerCheck(ConfigurableApplicationContext context) {
    return new SchedulerCheck(context.getBeanFactory());
  }

  @Bean
  QuorumCheck starlingQuorumCheck(Swarm swarm, ConfigurableApplicationContext context) {
    return new QuorumCheck(swarm, context.getBeanFactory());
  }

  @Bean
  CommanderGate commanderGate() {
    return new CommanderGate();
  }

  @Bean
  static CommanderOnlyPostProcessor commanderOnlyPostProcessor(
      ObjectProvider<CommanderOnlyPostProcessor.Guard> guard) {
    return new CommanderOnlyPostProcessor(guard);
  }
}
