package dev.starling.spring;

import dev.starling.server.SwarmServer;
import dev.starling.server.SwarmServerBuilder;
import dev.starling.spring.internal.node.SwarmLifecycle;
import dev.starling.spring.internal.settings.HttpAddress;
import dev.starling.spring.internal.settings.Settings;
import dev.starling.swarm.Swarm;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** Serves the dashboard and HTTP API of the node if {@code starling.http.address} is set. */
@AutoConfiguration(after = SwarmAutoConfiguration.class)
@ConditionalOnClass(SwarmServer.class)
@ConditionalOnBean(Swarm.class)
@Conditional(HttpAddress.class)
public class SwarmHttpAutoConfiguration {
  @Bean
  SmartLifecycle swarmHttpServer(Swarm swarm, SwarmProperties properties, HttpProperties more) {
    return new Server(swarm, properties.http(), more);
  }

  private static final class Server implements SmartLifecycle {
    private final Swarm swarm;
    private final SwarmProperties.Http settings;
    private final HttpProperties more;
    private volatile @Nullable SwarmServer server;

    Server(Swarm swarm, SwarmProperties.Http settings, HttpProperties more) {
      this.swarm = swarm;
      this.settings = settings;
      this.more = more;
    }

    @Override
    public void start() {
      if (!Settings.isSet(settings.address())) {
        return;
      }
      SwarmServerBuilder builder =
          SwarmServer.builder(swarm).http(Objects.requireNonNull(settings.address()));
      String token = settings.token();
      if (token != null) {
        builder.token(token);
      } else {
        Settings.ifSet(more.tokenFile(), builder::tokenFile);
      }
      if (Settings.isSet(more.readToken())) {
        Settings.ifSet(more.readToken(), builder::readToken);
      } else {
        Settings.ifSet(more.readTokenFile(), builder::readTokenFile);
      }
      if (more.handleMessages()) {
        builder.handleMessages();
      }
      if (more.inbox()) {
        builder.inbox();
      }
      if (Settings.isSet(more.tlsCert()) != Settings.isSet(more.tlsKey())) {
        throw new IllegalArgumentException("starling.http: set both tls-cert and tls-key");
      }
      Settings.ifSet(
          more.tlsCert(), cert -> builder.tls(cert, Objects.requireNonNull(more.tlsKey())));
      server = builder.start();
    }

    @Override
    public void stop() {
      SwarmServer running = server;
      server = null;
      if (running != null) {
        running.close();
      }
    }

    @Override
    public boolean isRunning() {
      return server != null;
    }

    /** Stops before the node. */
    @Override
    public int getPhase() {
      return SwarmLifecycle.PHASE + 1;
    }
  }
}
