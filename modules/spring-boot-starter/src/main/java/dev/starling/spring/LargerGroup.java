package dev.starling.spring;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.health.actuate.endpoint.AdditionalHealthEndpointPath;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HttpCodeStatusMapper;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;

/** A health group with more members. */
record LargerGroup(HealthEndpointGroup group, Set<String> more) implements HealthEndpointGroup {
  @Override
  public boolean isMember(String name) {
    return more.contains(name) || group.isMember(name);
  }

  @Override
  public boolean showComponents(SecurityContext context) {
    return group.showComponents(context);
  }

  @Override
  public boolean showDetails(SecurityContext context) {
    return group.showDetails(context);
  }

  @Override
  public StatusAggregator getStatusAggregator() {
    return group.getStatusAggregator();
  }

  @Override
  public HttpCodeStatusMapper getHttpCodeStatusMapper() {
    return group.getHttpCodeStatusMapper();
  }

  @Override
  public @Nullable AdditionalHealthEndpointPath getAdditionalPath() {
    return group.getAdditionalPath();
  }
}
