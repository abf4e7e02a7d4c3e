package dev.starling.spring;

import dev.starling.spring.internal.node.Shutdown;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The properties {@code starling.*} that say where and until when the application works.
 *
 * @param deputies Whether a job that the leader lacks runs on another instance. If not, jobs run
 *     only on the leader. Default: true, with a warning if it may be another name for a job that
 *     runs already.
 * @param shutdown When the node leaves while the application stops. Default: after-tasks, or
 *     before-tasks if the node depends on a lifecycle bean.
 * @param soloBean Whether there is a bean Swarm with starling.enabled=false. Default: true.
 */
@ConfigurationProperties("starling")
record WorkProperties(
    @Nullable Boolean deputies, @Nullable Shutdown shutdown, @Nullable Boolean soloBean) {}
