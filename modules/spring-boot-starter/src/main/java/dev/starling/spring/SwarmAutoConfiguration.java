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

/** Starts a node, publishes its events, and runs the annotated methods. */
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
