package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;

/** Takes {@link BuiltShop} through the steps that build an image, each in a process of its own. */
@Tag("full")
class BuildPhasesTest {
  private static final String SHOP = BuiltShop.class.getName();
  private static final String TRAINING = "-Dspring.context.exit=onRefresh";

  /** Nothing of this is there during a build. */
  private static final String POD =
      " --starling.leases=kubernetes --starling.cookie-file=/absent/cookie"
          + " --starling.tls.bundle=absent --starling.rights-file=/absent/rights"
          + " --starling.tags.pod=${POD_NAME} --starling.dist-port=${DIST_PORT}"
          + " --starling.http.address=${POD_IP}:4040 --starling.http.token=${shop.token}"
          + " --starling.data-directory=data --starling.durable-acks=true";

  private final String alone =
      " --starling.name=real@127.0.0.1 --starling.cookie=built --starling.quorum-size=1"
          + " --starling.discovery.strategies=none --starling.discovery-grace=10ms"
          + " --starling.epmd-port="
          + Ports.free();

  /** The home, the working directory and the temporary folder of the processes. */
  @TempDir Path image;

  @TempDir Path build;
  private String classPath = System.getProperty("java.class.path");

  /** Runs Java with arguments that blanks separate, and returns its output. */
  private String java(int status, String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath));
    command.addAll(List.of("-Duser.home=" + image, "-Djava.io.tmpdir=" + image));
    command.addAll(List.of(arguments.split(" +")));
    command.add("--spring.main.web-application-type=none");
    Path log = build.resolve("log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(image.toFile());
    builder.environment().put("HOME", image.toString());
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertTrue(process.waitFor(3, TimeUnit.MINUTES), "it does not end: " + Files.readString(log));
      assertEquals(status, process.exitValue(), Files.readString(log));
      return Files.readString(log);
    } finally {
      process.destroyForcibly();
    }
  }

  private void assertLeavesNoTrace(String output) throws IOException {
    assertTrue(output.contains("NODE solo@127.0.0.1"), output);
    assertFalse(output.contains("WORK") || output.contains("not expanded"), output);
    try (Stream<Path> files = Files.list(image)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "customized --starling.enabled=${SWARM}",
        "own",
        "default --starling.enabled=false --starling.solo-bean=${SOLO}"
      })
  void aTrainingRunNeedsNothingOfTheDeployment(String variant) throws Exception {
    assertLeavesNoTrace(
        java(0, TRAINING + " " + SHOP + POD + " --spring.profiles.active=eager," + variant));
  }

  @Test
  void aTrainingRunContactsNobody() throws Exception {
    try (ServerSocket other = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      String settings =
          " --spring.profiles.active=eager --starling.name=build@127.0.0.1"
              + " --starling.data-directory=data --starling.discovery.strategies=epmd"
              + " --starling.discovery.options.hosts=a@127.0.0.1 --starling.epmd-port=";
      assertLeavesNoTrace(java(0, TRAINING + " " + SHOP + settings + other.getLocalPort()));
      other.setSoTimeout(1);
      assertThrows(SocketTimeoutException.class, other::accept);
    }
  }

  @Test
  void onlyATrainingRunDiscardsStoredMessages() throws Exception {
    String profiles = " --spring.profiles.active=ordering,eager";
    String output = java(0, TRAINING + " " + SHOP + POD + profiles);
    assertLeavesNoTrace(output);
    assertTrue(output.contains("3 ACCEPTED, 0 pending"), output);

    String serving = java(1, SHOP + " --starling.enabled=false" + profiles);
    assertTrue(serving.contains("OutboxException"), serving);
  }

  @Test
  void aTrainingRunThatFailsEnds() throws Exception {
    String output = java(1, TRAINING + " " + SHOP + POD + " --spring.profiles.active=failing");
    assertTrue(output.contains("a bean fails beside solo@"), output);
  }

  /** Spring does not read the property from the arguments, so it goes on to serve. */
  @Test
  void aProcessThatServesHasTheRealNode() throws Exception {
    String recording = "-XX:DumpLoadedClassList=" + build.resolve("classes.txt");
    String ignored = " --spring.context.exit=onRefresh --spring.profiles.active=eager";
    String output = java(0, recording + " " + SHOP + alone + ignored);
    assertTrue(output.contains("NODE real@127.0.0.1") && output.contains("STARTED"), output);
    assertTrue(output.contains("WORK of a task"), output);
  }

  /** Does what the build plugins do, and adds the result to the class path. */
  private String processAot(String settings) throws Exception {
    Path sources = build.resolve("sources");
    Path classes = Files.createDirectory(build.resolve("classes"));
    String output =
        java(
            0,
            "org.springframework.boot.SpringApplicationAotProcessor %s %s %s %s example shop%s"
                .formatted(SHOP, sources, build.resolve("resources"), classes, settings));
    classPath = classes + File.pathSeparator + classPath;
    List<String> javac = new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", classPath));
    javac.addAll(List.of("-d", classes.toString()));
    try (Stream<Path> files = Files.walk(sources)) {
      files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(javac::add);
    }
    var compiler = ToolProvider.getSystemJavaCompiler();
    assertEquals(0, compiler.run(null, null, null, javac.toArray(String[]::new)));
    return output;
  }

  /** Starts the processed application, and returns what its warnings say of the present values. */
  private List<String> differences(String settings) throws Exception {
    String output = java(0, "-Dspring.aot.enabled=true " + SHOP + alone + settings);
    assertTrue(output.contains("STARTED with 1"), output);
    return output
        .lines()
        .filter(line -> line.contains("AOT processing") && line.contains("process-aot"))
        .map(line -> line.replaceAll(".* : (.*?)( \\(.*?\\))?( is \\w+), but .*", "$1$3"))
        .toList();
  }

  @Test
  void theStartNamesEachPropertyThatDiffersFromTheBuild() throws Exception {
    String pod = POD.replace(" --starling.http.address=${POD_IP}:4040", "");
    assertLeavesNoTrace(processAot(pod + " --spring.profiles.active=processing"));
    assertEquals(List.of(), differences(" --starling.enabled=yes --starling.solo-bean=false"));
    assertEquals(List.of("starling.enabled is off"), differences(" --starling.enabled=false"));
    assertEquals(
        List.of(
            "access to the endpoint starling is on",
            "management.health.starling.enabled is off",
            "starling.cache.evict-everywhere is on",
            "starling.http.address is on"),
        differences(
            " --starling.cache.evictEverywhere=true --starling.http.address=127.0.0.1:0"
                + " --management.health.starling.enabled=false"
                + " --management.endpoints.web.exposure.include=starling"));
  }

  @Test
  @Tag("long")
  void aBuildWithoutTheNodeIsNamed() throws Exception {
    processAot(" --starling.enabled=false");
    assertEquals(List.of("starling.enabled is on"), differences(""));
    assertEquals(
        List.of("starling.solo-bean is off"),
        differences(" --starling.enabled=false --starling.solo-bean=false"));
  }

  @Test
  void theComparisonKnowsEachConditionOnAProperty() throws IOException {
    List<String> conditions = new ArrayList<>();
    var scanner = new PathMatchingResourcePatternResolver();
    var readers = new SimpleMetadataReaderFactory();
    for (var file : scanner.getResources("classpath*:dev/starling/spring/*Configuration*.class")) {
      var type = readers.getMetadataReader(file).getAnnotationMetadata();
      String conditional = Conditional.class.getName();
      Stream.concat(Stream.of(type), type.getAnnotatedMethods(conditional).stream())
          .flatMap(each -> each.getAnnotations().stream(conditional))
          .flatMap(annotation ->
              Stream.of(annotation.asMap(MergedAnnotation.Adapt.CLASS_TO_STRING).get("value")))
          .flatMap(names -> Stream.of((String[]) names))
          .map(name -> name.substring(name.lastIndexOf('.') + 1))
          .forEach(conditions::add);
    }
    assertTrue(conditions.contains("NodeEnabled$SoloBean"), conditions.toString());
    conditions.removeAll(
        List.of(
            "OnClassCondition",
            "OnBeanCondition",
            "NodeEnabled",
            "NodeEnabled$Not",
            "NodeEnabled$SoloBean",
            "SwarmCacheAutoConfiguration$Wanted",
            "HttpAddress",
            "OnEnabledHealthIndicatorCondition",
            "OnAvailableEndpointCondition"));
    assertEquals(List.of(), conditions, "add these to BuiltProperties.decisions, and then here");
  }
}
