package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.spring.internal.settings.DiscoverySettings;
import dev.starling.spring.internal.settings.PodSettings;
import dev.starling.spring.internal.settings.PropertyAdvice;
import dev.starling.spring.internal.settings.Settings;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.BuilderAccess;
import dev.starling.swarm.internal.SwarmSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.mock.env.MockEnvironment;

/** The defaults in a pod, and advice in the words of a Spring application. */
class AdviceTest {
  @RegisterExtension final Contexts contexts = new Contexts();

  private static PodSettings pod(String... properties) {
    MockEnvironment environment =
        new MockEnvironment()
            .withProperty("spring.application.name", "shop")
            .withProperty("KUBERNETES_SERVICE_HOST", "127.0.0.1")
            .withProperty("POD_IP", "10.1.2.3");
    for (String property : properties) {
      environment.setProperty("starling." + property.split("=", 2)[0], property.split("=", 2)[1]);
    }
    return new PodSettings(
        environment, new DiscoverySettings(properties(environment).discovery(), environment));
  }

  private static SwarmProperties properties(Environment environment) {
    return Binder.get(environment).bindOrCreate("starling", SwarmProperties.class);
  }

  private static String name(PodSettings pod) {
    return Settings.name(properties(pod.environment()), pod);
  }

  @Test
  void aLeaseInKubernetesNeedsNoOtherProperty() {
    PodSettings alone = pod("leases=kubernetes");
    assertEquals("shop@10.1.2.3", name(alone));
    assertTrue(alone.discoversByLease() && alone.warning().isEmpty());
    assertEquals("shop@10.1.2.3", name(pod("discovery.strategies=kubernetes")));
    assertFalse(pod("leases=kubernetes", "discovery.strategies=dns").discoversByLease());
  }

  @Test
  void whatAPodSetsItselfStays() {
    PodSettings named = pod("leases=kubernetes", "name=a@h");
    assertEquals("a@h", name(named));
    assertFalse(named.discoversByLease());
    assertEquals(
        "shop",
        name(pod("discovery.strategies=kubernetes", "discovery.options.use-dns-names=true")));
    PodSettings tls = pod("leases=kubernetes", "tls.bundle=swarm");
    assertEquals("shop", name(tls));
    assertTrue(tls.warning().orElseThrow().contains("starling.name"));
  }

  @Test
  void aPodThatWouldFindNoOtherInstanceDoesNotStart() {
    String inPod = "KUBERNETES_SERVICE_HOST=127.0.0.1";
    SwarmBuilder gossips = Swarm.builder().discovery("gossip", Map.of()).tag("zone", "eu");
    SwarmSettings alone = BuilderAccess.settingsOf(gossips);
    Exception e = assertThrows(IllegalStateException.class, () -> pod().requireDiscovery(alone));
    assertTrue(e.toString().contains("starling.leases=kubernetes"), e::toString);
    pod("discovery.strategies=gossip").requireDiscovery(alone);
    pod().requireDiscovery(BuilderAccess.settingsOf(gossips.leaf(true).bases("depot:9100")));
    SwarmBuilder customized =
        Swarm.builder().discovery("gossip", Map.of()).discovery("dns", Map.of());
    pod().requireDiscovery(BuilderAccess.settingsOf(customized));
    assertTrue(contexts.start("single", inPod).isRunning());
  }

  @Test
  void errorsNameProperties() {
    Swarm swarm = contexts.start("a", "starling.quorum-size=").getBean(Swarm.class);
    Exception refusal = assertThrows(RuntimeException.class, swarm.lock("x")::tryAcquire);
    assertTrue(refusal.toString().contains("starling.voters"), refusal::toString);
    Exception e =
        assertThrows(RuntimeException.class, () -> contexts.start("b", "starling.voters=99"));
    assertTrue(e.toString().contains("starling.voters: 99 voters are not usable"), e::toString);
  }

  @Test
  void noAdviceOfANodeNamesAFlagThatIsAProperty() throws IOException {
    PodSettings pod = pod();
    PropertyAdvice advice =
        new PropertyAdvice(new PropertyCheck(pod.environment(), pod.discovery()).names());
    Pattern flag = Pattern.compile("\".*(?<![\\w-])--[a-z]|\".*starling voters");
    // These are about other programs, or commands that need no running node.
    Pattern foreign =
        Pattern.compile(
            "starling (recover|restore)|--restore|--json|--sname|--tun|--add-modules|not distributed");
    List<String> left = new ArrayList<>();
    for (String module : List.of("core", "swarm", "discovery", "erldist")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.readAllLines(file).stream()
              .filter(line -> line.contains("--") || line.contains("starling voters"))
              .filter(line -> !line.strip().startsWith("*") && !foreign.matcher(line).find())
              .map(line -> advice.apply(line.replace("\\\"", "\"")))
              .filter(line -> flag.matcher(line).find())
              .forEach(left::add);
        }
      }
    }
    assertEquals(List.of(), left);
    assertEquals(
        "start it with starling.name=a@ADDRESS", advice.apply("start it with --name a@ADDRESS"));
    assertEquals("with --name or --sname", advice.apply("with --name or --sname"));
  }
}
