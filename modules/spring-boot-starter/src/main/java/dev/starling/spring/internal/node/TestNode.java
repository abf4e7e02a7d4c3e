package dev.starling.spring.internal.node;

import dev.starling.core.config.DurableAcks;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.spring.internal.settings.Settings;
import dev.starling.spring.internal.settings.TestIsolation;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.BuilderAccess;
import dev.starling.swarm.internal.SwarmSettings;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;

/**
 * Starts the node of a test, and makes up for what {@link TestIsolation} has taken away.
 *
 * <p>A test can add properties after the isolation, and change the builder with a customizer. So
 * what depends on several settings is decided here. The bean {@link Swarm} depends on this one, and
 * is thus closed before its folder is deleted.
 */
public final class TestNode implements DisposableBean {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final String DIRECTORY = "starling.data-directory";

  /** The same for all contexts, so that a test can connect them. */
  private static final String SPARE_COOKIE = UUID.randomUUID().toString();

  private final Environment environment;
  private volatile @Nullable Path folder;

  public TestNode(Environment environment) {
    this.environment = environment;
  }

  /**
   * Completes a builder that has the properties, before the customizers get it.
   *
   * @param directory the one that the test has set itself
   */
  public void complete(
      SwarmBuilder builder, boolean discovers, @Nullable Path directory, boolean durableAcks) {
    if (!discovers && !TestIsolation.isOfTest("starling.discovery-grace", environment)) {
      builder.discoveryGrace(SoloNode.NO_GRACE);
    }
    if (!Settings.isSet(directory)
        && (durableAcks || TestIsolation.hides(DIRECTORY, environment))) {
      try {
        Path created = Files.createTempDirectory("starling-test-");
        folder = created;
        builder.dataDirectory(created);
      } catch (IOException e) {
        LOG.log(Level.WARNING, "the node of this test has no data directory: {0}", e.toString());
        builder.durableAcks(false);
      }
    }
  }

  /**
   * Starts the node.
   *
   * @param leaf whether the properties make it a leaf
   */
  public Swarm start(SwarmBuilder builder, boolean leaf) {
    SwarmSettings settings = BuilderAccess.settingsOf(builder);
    if (leaf && !TestIsolation.isOfTest("starling.leaf", environment) && isAlone(settings)) {
      builder.leaf(false); // A leaf gets no lock and no job without a base.
    }
    if (lacksCookie(settings.security())) {
      builder.cookie(SPARE_COOKIE);
    }
    boolean usesFolder = folder != null && folder.equals(settings.storage().dataDirectory());
    if (usesFolder && settings.storage().overlay().durableAcks() != DurableAcks.DEMANDED) {
      builder.fsync(Fsync.OS); // Nobody reads the folder again.
    }
    Swarm swarm = builder.start();
    if (folder != null && settings.deployment().handOverOnShutdown()) {
      // Spring has no hook that closes the context.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> end(swarm), "starling-test-folder"));
    }
    return swarm;
  }

  private static boolean isAlone(SwarmSettings settings) {
    SwarmSettings.Discovery discovery = settings.discovery();
    return discovery.bases().isEmpty()
        && discovery.strategies().isEmpty()
        && discovery.namedStrategies().isEmpty();
  }

  /** The user's cookie comes first, because other nodes of the test have it by default. */
  private static boolean lacksCookie(SwarmSettings.Security security) {
    if (security.cookie() != null || security.cookieFile() != null) {
      return false;
    }
    try {
      Cookie.ofUser();
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private void end(Swarm swarm) {
    swarm.close();
    destroy();
  }

  @Override
  public void destroy() {
    try {
      FileSystemUtils.deleteRecursively(folder);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot delete the folder {0}: {1}", folder, e.toString());
    }
  }
}
