package dev.starling.spring.internal.settings;

import dev.starling.erldist.input.Doubts;
import dev.starling.spring.internal.support.BuildPhase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.Environment;

/**
 * In a test or a build, drops the properties whose variable, file or secret exists only in a
 * deployment. A value that is wrong everywhere still stops the start.
 */
public final class AbsentValues extends AbstractBindHandler {
  /** Elsewhere, an empty one or a placeholder is refused. */
  private static final Set<String> SECRETS =
      Set.of(
          "starling.cookie",
          "starling.former-cookie",
          "starling.http.token",
          "starling.http.read-token");

  private final Environment environment;

  public AbsentValues(BindHandler parent, Environment environment) {
    super(parent);
    this.environment = environment;
  }

  /** Returns whether a property is meant for a deployment, although this process is none. */
  static boolean isForDeployment(String name, Environment environment) {
    return name.startsWith("starling.")
        && (BuildPhase.isActive()
            || (TestIsolation.isActive(environment) && !TestIsolation.isOfTest(name, environment)));
  }

  @Override
  public @Nullable Object onSuccess(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
    boolean isMissing =
        isForDeployment(name.toString(), environment)
            && (result instanceof Path file
                ? !Files.isReadable(file)
                : SECRETS.contains(name.toString())
                    && Doubts.whyNoSecret(result.toString()).isPresent());
    return isMissing ? null : super.onSuccess(name, target, context, result);
  }

  @Override
  public @Nullable Object onFailure(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
      throws Exception {
    boolean isMissing =
        isForDeployment(name.toString(), environment)
            && (target.getType().toClass() == Path.class
                || TypedProperties.text(name, context).filter(Placeholders::areIn).isPresent());
    return isMissing ? null : super.onFailure(name, target, context, error);
  }
}
