package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import dev.starling.core.api.NodeStatus;
import dev.starling.erldist.certificate.KeyPairWithChain;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.tls.PemFiles;
import dev.starling.server.SwarmServerBuilder;
import dev.starling.spring.internal.settings.BundleKeys;
import dev.starling.spring.internal.settings.DiscoverySettings;
import dev.starling.spring.internal.settings.EmptyGuards;
import dev.starling.spring.internal.settings.Settings;
import dev.starling.spring.internal.settings.TagSettings;
import dev.starling.spring.internal.settings.TypedProperties;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.unit.DataSize;

/** How properties reach the node, and what the log says about those that do not. */
@Tag("full")
class PropertiesTest {
  @RegisterExtension final Contexts contexts = new Contexts();

  /** Returns an environment in which the variables override the files, and a file later ones. */
  private static StandardEnvironment environment(Map<String, Object> variables, String... files)
      throws IOException {
    StandardEnvironment environment =
        new StandardEnvironment() {
          @Override
          protected void customizePropertySources(MutablePropertySources sources) {
            sources.addLast(new SystemEnvironmentPropertySource("systemEnvironment", variables));
          }
        };
    for (String yaml : files) {
      ByteArrayResource file = new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8));
      environment
          .getPropertySources()
          .addLast(new YamlPropertySourceLoader().load(yaml, file).get(0));
    }
    return environment;
  }

  private static SwarmProperties properties(StandardEnvironment environment) {
    return Binder.get(environment).bindOrCreate("starling", SwarmProperties.class);
  }

  private static DiscoverySettings discovery(StandardEnvironment environment) {
    return new DiscoverySettings(properties(environment).discovery(), environment);
  }

  private static PropertyCheck check(StandardEnvironment environment) {
    return new PropertyCheck(environment, discovery(environment));
  }

  @Test
  void optionsOfDiscoveryHaveAllSpellings() throws IOException {
    StandardEnvironment environment =
        environment(
            Map.of(
                "STARLING_DISCOVERY_OPTIONS_GOSSIP_SECRET", "x, y", "STARLING_JOIN_ONLY", "true"),
            """
            starling.discovery:
              strategies: [Gossip, epmd]
              options: {hosts: [a@h, b@h], gossipPort: 4000, gossip-secret: overridden}
            """,
            "starling.discovery.options.hosts: [x@h, y@h, z@h]");
    assertEquals(
        Map.of("hosts", "a@h,b@h", "gossip-port", "4000", "gossip-secret", "x, y"),
        discovery(environment).values());
    assertEquals(Set.of(), check(environment).unknown());
    assertEquals(Set.of(), check(environment).ineffective());
  }

  @Test
  void keysOfTagsStayAsTheyAreWritten() throws IOException {
    StandardEnvironment environment =
        environment(
            Map.of("STARLING_TAGS_RACK_ID", "7", "STARLING_TAGS_GPU", "${gpu:yes}"),
            """
            starling.tags:
              {kubernetes.io/zone: eu-1, Team: A, team: b, "[x y]": z, 日本: 東京, rack-id: 1, old: ""}
            """,
            "starling.tags: {old: x, size: 3}");
    assertEquals(
        "{Team=A, gpu=yes, kubernetes.io/zone=eu-1, rack-id=7, size=3, team=b, x y=z, 日本=東京}",
        TagSettings.read(environment).toString());
    assertEquals(Set.of(), check(environment).unknown());
    for (String wrong : List.of("starling.tags: a=b", "starling.tags: [a=b]")) {
      StandardEnvironment refused = environment(Map.of(), wrong);
      assertThrows(IllegalArgumentException.class, () -> TagSettings.read(refused));
    }
  }

  @Test
  void anUnknownPropertyIsReportedWithTheNearestName() throws IOException {
    StandardEnvironment environment =
        environment(
            Map.of("STARLING_COOKY", "secret", "STARLING_DATA_DIR", "d"),
            "starling: {voter: 3, tls.bundel: x, data.directory: d, discovery.options.host: a}");
    assertEquals(
        List.of(
            "starling.cooky starling.cookie",
            "starling.data.dir starling.data-directory",
            "starling.data.directory starling.data-directory",
            "starling.discovery.options.host starling.discovery.options.hosts",
            "starling.tls.bundel starling.tls.bundle",
            "starling.voter starling.voters"),
        check(environment).unknown().stream()
            .map(line -> line.replaceFirst(" is not known; .* mean (.*)\\?", " $1"))
            .toList());
  }

  @Test
  void anUnknownPropertyEndsTheStartWithoutShowingItsValue() {
    Exception e =
        assertThrows(
            RuntimeException.class, () -> contexts.start("a", "starling.data-dir=/hidden"));
    assertTrue(
        e.toString()
            .contains("starling.data-dir is not known; did you mean starling.data-directory?"),
        e::toString);
    assertTrue(!e.toString().contains("hidden"), e::toString);
  }

  @Test
  void aVariableIsRefusedOnlyIfItIsNearAProperty() throws IOException {
    for (String foreign : List.of("VERSION", "HOME", "RELEASE", "NAMESPACE", "IMAGE_TAG", "OPTS")) {
      assertEquals(
          Set.of(), check(environment(Map.of("STARLING_" + foreign, "x"))).unknown(), foreign);
    }
    for (String slip :
        List.of("VOTER", "NMAE", "TLS_FILE", "COOKIE_PATH", "QUORUM", "RIGHT_FILE")) {
      assertEquals(1, check(environment(Map.of("STARLING_" + slip, "x"))).unknown().size(), slip);
    }
    assertEquals(1, check(environment(Map.of(), "starling.version: 1")).unknown().size());
  }

  @Test
  void eachOptionOfTheNodeCommandIsAPropertyOrRefusedAsAVariable() throws IOException {
    String page = Files.readString(Path.of("../../docs/reference/cli.md"));
    String section =
        page.substring(page.indexOf("## `starling node`"), page.indexOf("## `starling demo`"));
    Set<String> properties = check(environment(Map.of())).names();
    Set<String> options = new TreeSet<>();
    Pattern.compile("(?m)^ {6}--([a-z-]+)")
        .matcher(section)
        .results()
        .map(option -> option.group(1))
        .filter(option -> !properties.contains("starling." + option))
        .filter(option -> !properties.contains("starling." + option.replaceFirst("-", ".")))
        .forEach(options::add);

    assertEquals(options, PropertyCheck.NODE_OPTIONS);
    options.remove("http"); // Spring itself refuses a text in place of that group.
    for (String option : options) {
      String variable = "STARLING_" + option.toUpperCase(Locale.ROOT).replace('-', '_');
      assertEquals(1, check(environment(Map.of(variable, "x"))).unknown().size(), variable);
    }
  }

  @Test
  void namesForOtherReadersAreNotUnknown() throws IOException {
    Map<String, Object> variables = new HashMap<>();
    for (String service : List.of("STARLING", "STARLING_HTTP", "STARLING_NODE_2")) {
      variables.put(service + "_SERVICE_HOST", "10.0.0.1");
      variables.put(service + "_SERVICE_PORT", "4040");
      variables.put(service + "_SERVICE_PORT_HTTP_API", "4040");
      variables.put(service + "_PORT", "tcp://10.0.0.1:4040");
      variables.put(service + "_PORT_4040_TCP", "tcp://10.0.0.1:4040");
      variables.put(service + "_PORT_45892_UDP_ADDR", "10.0.0.1");
    }
    variables.put("STARLING_TOKEN", "for the command line");
    variables.put("STARLING_DATA_DIR", "d");
    String file =
        "starling: {data-directory: '${STARLING_DATA_DIR:x}', name: '${starling.own}', own: a}";
    assertEquals(Set.of(), check(environment(variables, file)).unknown());

    for (String wrong :
        List.of("starling.service.host: a", "starling.data-dir: ${STARLING_DATA_DIR}")) {
      assertEquals(1, check(environment(Map.of(), wrong)).unknown().size(), wrong);
    }
    assertEquals(1, check(environment(Map.of("STARLING_HTTP_PORT", "4040"))).unknown().size());
  }

  @Test
  void aPropertyWithoutEffectIsReported() throws IOException {
    StandardEnvironment environment =
        environment(
            Map.of(),
            "starling: {leaseName: x, cookie: c, cookie-file: f, http.token: t,"
                + " discovery.options.hosts: a@h}");
    assertEquals(
        Set.of(
            "starling.lease-name has no effect without starling.leases",
            "starling.cookie-file has no effect beside starling.cookie",
            "starling.http.token has no effect without starling.http.address",
            "starling.discovery.options.hosts has no effect unless starling.discovery.strategies"
                + " has epmd"),
        check(environment).ineffective());
  }

  @Test
  void eachTypedPropertyHasTheFormsOfTheCommandLine() {
    Map<Class<?>, List<String>> forms =
        Map.of(
            Duration.class, List.of("90m", "1h30m", "1.5h", "90 m", "PT90M", "\"90m\"", "${same}"),
            DataSize.class, List.of("1536MB", "1536Mi", "1536m", "1.5g", "1536 MiB # heap"),
            Integer.class, List.of("1000", "1_000", "1e3", "'1000'"),
            int.class, List.of("1000", "1_000"),
            Boolean.class, List.of("true", "yes", "Y", "\"on\""),
            boolean.class, List.of("false", "n"),
            Mesh.class, List.of("full", "FULL ", "'full'"));
    List<String> warnings = new ArrayList<>();
    for (Class<?> type : List.of(SwarmProperties.class, NodeProperties.class)) {
      for (RecordComponent property : type.getRecordComponents()) {
        Set<Object> bound = new HashSet<>();
        for (String form : forms.getOrDefault(property.getType(), List.of())) {
          bound.add(bind(type, Map.of("starling." + property.getName(), form), warnings));
          assertEquals(1, bound.size(), property.getName() + "=" + form);
        }
      }
    }
    assertEquals(List.of(), warnings);
    assertThrows(
        BindException.class,
        () -> bind(NodeProperties.class, Map.of("starling.down-after", "soon"), warnings));
  }

  private static <T> T bind(Class<T> type, Map<String, Object> values, List<String> warnings) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("given", values));
    environment
        .getPropertySources()
        .addLast(new MapPropertySource("more", Map.of("same", "1h30m")));
    return Binder.get(environment)
        .bindOrCreate(
            "starling", Bindable.of(type), new TypedProperties(BindHandler.DEFAULT, warnings::add));
  }

  @Test
  void aDoubtfulValueKeepsItsMeaningWithAWarning() {
    List<String> warnings = new ArrayList<>();
    Map<String, Object> given =
        Map.of(
            "starling.cookie", "hush ", "starling.data-directory", "\"/d\"", "starling.lease", 5);
    SwarmProperties bound = bind(SwarmProperties.class, given, warnings);
    assertEquals("hush ", bound.cookie());
    assertEquals(
        List.of(
            "starling.cookie: the value ends with a blank; that is taken as a part of it",
            "starling.data-directory: the value is in quotes; that is taken as a part of it",
            "starling.lease has no unit, so it is 5 milliseconds"),
        warnings);
  }

  @Test
  void aContextTakesTheseForms() {
    NodeProperties bound =
        contexts
            .start(
                "forms",
                "starling.enabled=yes",
                "starling.store-memory=64Mi",
                "starling.discovery.strategies=[none]")
            .getBean(NodeProperties.class);
    assertEquals(DataSize.ofMegabytes(64), bound.storeMemory());
    assertEquals(
        Map.of(),
        contexts.start("off", "starling.enabled=off").getBeansOfType(NodeProperties.class));
  }

  @Test
  void eachSettingOfTheBuildersIsAProperty() {
    Set<String> settings = new TreeSet<>();
    Stream.of(SwarmBuilder.class, SwarmServerBuilder.class)
        .flatMap(type -> Stream.of(type.getMethods()).filter(each -> each.getReturnType() == type))
        .map(Method::getName)
        .forEach(settings::add);
    Stream.of(
            SwarmProperties.class,
            SwarmProperties.Http.class,
            NodeProperties.class,
            HttpProperties.class)
        .flatMap(type -> Stream.of(type.getRecordComponents()))
        .map(RecordComponent::getName)
        .forEach(settings::remove);
    settings.removeAll(
        Set.of("swarmName", "formerSwarmName", "quorum", "tls", "tag")); // These have other names.
    assertEquals(Set.of("handOverOnShutdown", "listenerExecutor", "rights"), settings);
  }

  @Test
  void basesReachTheBuilder() {
    Exception e =
        assertThrows(
            RuntimeException.class,
            () -> contexts.start("a", "starling.leaf=true", "starling.bases=[::1]:443, depot"));
    assertTrue(e.toString().contains("starling.bases: \"depot\" is not usable"), e::toString);
  }

  @Test
  void anyApplicationNameGivesUsableNames() throws IOException {
    String name = "spring.application.name=Invoice Service";
    Swarm swarm =
        contexts
            .start("", name, "starling.name=", "starling.listen=127.0.0.1")
            .getBean(Swarm.class);
    assertTrue(swarm.self().name().startsWith("Invoice-Service@"), swarm.self().name());
    assertEquals(List.of(), swarm.strategies());
    assertEquals(
        "invoice-service",
        Settings.leaseName(properties(environment(Map.of())), "Invoice Service"));
  }

  @Test
  void nodesWithFilesAndWithABundleSpeakTlsAndRefuseOthers(@TempDir Path folder)
      throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(folder.resolve("ca"));
    authority.issue("127.0.0.1", List.of(), Duration.ofDays(30));
    Path cert = authority.certificate("127.0.0.1");
    Path key = authority.key("127.0.0.1");
    contexts.start(
        "files",
        "starling.tls.cert=" + cert,
        "starling.tls.key=" + key,
        "starling.tls.ca=" + authority.certificate());
    Swarm bundle =
        contexts
            .start(
                "bundle",
                "starling.tls.bundle=swarm",
                "spring.ssl.bundle.pem.swarm.keystore.certificate=file:" + cert,
                "spring.ssl.bundle.pem.swarm.keystore.private-key=file:" + key,
                "spring.ssl.bundle.pem.swarm.truststore.certificate=file:"
                    + authority.certificate())
            .getBean(Swarm.class);
    bundle.connect("files@127.0.0.1").toCompletableFuture().join();
    Swarm plain = contexts.start("plain").getBean(Swarm.class);
    var refused = plain.connect("bundle@127.0.0.1").toCompletableFuture();
    Contexts.await(
        "the node without TLS is refused",
        () -> refused.isCompletedExceptionally() || !plain.problems().isEmpty());
    assertEquals(2, bundle.topology().nodeCount());
  }

  @Test
  @Tag("long")
  void aReloadedKeyStoreIsUsed(@TempDir Path folder) throws IOException, GeneralSecurityException {
    PrivateAuthority authority = PrivateAuthority.open(folder.resolve("ca"));
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("swarm", issue(authority));
    BundleKeys keys = new BundleKeys(bundles, "swarm", new StandardEnvironment());
    NodeCertificates identity =
        new NodeCertificates(NodeName.parse("a@127.0.0.1"), keys::own, keys, false);

    bundles.updateBundle("swarm", issue(authority));
    X509Certificate renewed = PemFiles.certificates(authority.certificate("127.0.0.1")).get(0);
    assertNotEquals(renewed, identity.certificate());
    identity.refresh();
    assertEquals(renewed, identity.certificate());

    bundles.updateBundle("swarm", SslBundle.of(SslStoreBundle.NONE));
    identity.refresh();
    assertEquals(renewed, identity.certificate(), "an unusable bundle changes nothing");
  }

  @Test
  void aBundleRefusesWhatItsTrustStoreRevokes(@TempDir Path folder) throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(folder.resolve("ca"));
    List<String> callers = List.of("good@127.0.0.1", "stolen@127.0.0.1", "later@127.0.0.1");
    authority.issue("127.0.0.1", List.of(), Duration.ofDays(30));
    for (String name : callers) {
      authority.issue(name, List.of(), Duration.ofDays(30));
    }
    Path unrevoked = Files.copy(authority.certificate(), folder.resolve("old-ca.pem"));
    authority.revoke(callers.get(1));
    Swarm bundle =
        contexts
            .start(
                "bundle",
                "starling.tls.bundle=swarm",
                "spring.ssl.bundle.pem.swarm.keystore.certificate="
                    + authority.certificate("127.0.0.1"),
                "spring.ssl.bundle.pem.swarm.keystore.private-key=" + authority.key("127.0.0.1"),
                "spring.ssl.bundle.pem.swarm.truststore.certificate=" + authority.certificate())
            .getBean(Swarm.class);
    List<Boolean> admitted = new ArrayList<>();
    for (String name : callers) {
      contexts.start(
          name.substring(0, name.indexOf('@')),
          "starling.mesh=partial",
          "starling.tls.cert=" + authority.certificate(name),
          "starling.tls.key=" + authority.key(name),
          "starling.tls.ca=" + unrevoked);
      admitted.add(
          bundle
              .connect(name)
              .handle((it, failure) -> failure == null)
              .toCompletableFuture()
              .join());
    }
    assertEquals(List.of(true, false, true), admitted);

    authority.revoke(callers.get(2));
    Contexts.await(
        "the node is disconnected",
        () ->
            bundle
                .monitor()
                .health(callers.get(2))
                .filter(it -> it.status() == NodeStatus.HEALTHY)
                .isEmpty());
  }

  @Test
  void anEmptyVariableForAGuardStopsTheStartButAnEmptyValueInAFileDoesNot() throws IOException {
    String served = "starling.http.address: 127.0.0.1:0";
    for (String name :
        List.of("TLS_BUNDLE", "TLS_CA", "RIGHTS_FILE", "HTTP_TOKEN_FILE", "HTTP_TLS_CERT")) {
      StandardEnvironment empty = environment(Map.of("STARLING_" + name, ""), served);
      assertThrows(IllegalArgumentException.class, () -> EmptyGuards.refuse(empty), name);
    }
    assertTrue(
        failure("starling.rights-file=${SHOP_RIGHTS:}")
            .startsWith("starling.rights-file comes from an empty variable"));
    EmptyGuards.refuse(
        environment(Map.of(), "starling.rights-file: ''", "starling.rights-file: ${A:}"));
    EmptyGuards.refuse(environment(Map.of("STARLING_TLS_CA", ""), "starling.tls.bundle: swarm"));
    EmptyGuards.refuse(
        environment(Map.of("STARLING_HTTP_READ_TOKEN", ""), served, "starling.http.token: x"));
  }

  private static SslBundle issue(PrivateAuthority authority)
      throws IOException, GeneralSecurityException {
    authority.issue("127.0.0.1", List.of(), Duration.ofDays(30));
    var own = KeyPairWithChain.read(authority.certificate("127.0.0.1"), authority.key("127.0.0.1"));
    KeyStore keys = KeyStore.getInstance("JKS");
    keys.load(null, null);
    keys.setKeyEntry(
        "node", own.key(), "secret".toCharArray(), own.chain().toArray(X509Certificate[]::new));
    KeyStore trusted = KeyStore.getInstance("JKS");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", PemFiles.certificates(authority.certificate()).get(0));
    return SslBundle.of(SslStoreBundle.of(keys, "secret", trusted));
  }

  @Test
  void incompleteTlsStopsTheStart() {
    assertEquals(
        "starling.tls: set either bundle, or all of cert, key and ca",
        failure("starling.tls.cert=a.pem"));
    assertTrue(failure("starling.tls.bundle=absent").contains("absent"));
  }

  private String failure(String property) {
    Throwable error = assertThrows(RuntimeException.class, () -> contexts.start("a", property));
    return String.valueOf(getMostSpecificCause(error).getMessage());
  }
}
