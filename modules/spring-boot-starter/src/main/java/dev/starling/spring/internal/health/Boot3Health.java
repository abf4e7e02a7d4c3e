package dev.starling.spring.internal.health;

import dev.starling.swarm.Swarm;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.MethodInvoker;
import org.springframework.util.ReflectionUtils;

/**
 * Adds the health indicators to Spring Boot 3. Its types are in another package than those of Boot
 * 4, and one artifact cannot be compiled against both, so this class uses reflection.
 */
public final class Boot3Health implements ImportBeanDefinitionRegistrar {
  public static final String PACKAGE = "org.springframework.boot.actuate.health.";

  private final Environment environment;
  private final BeanFactory beans;

  Boot3Health(Environment environment, BeanFactory beans) {
    this.environment = environment;
    this.beans = beans;
  }

  @Override
  public void registerBeanDefinitions(
      AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
    boolean byDefault =
        environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
    if (!environment.getProperty("management.health.starling.enabled", Boolean.class, byDefault)) {
      return;
    }
    boolean needsMajority = NodeHealth.needsMajority(environment);
    registry.registerBeanDefinition(
        NodeHealth.LOOP + "HealthIndicator", indicator(NodeHealth::ofLoop));
    registry.registerBeanDefinition(
        NodeHealth.QUORUM + "HealthIndicator",
        indicator(swarm -> NodeHealth.ofQuorum(swarm, needsMajority)));
    registry.registerBeanDefinition(
        "starlingHealthGroups",
        bean("HealthEndpointGroupsPostProcessor", call -> withMembers(call.getArguments()[0])));
  }

  private RootBeanDefinition indicator(Function<Swarm, NodeHealth> check) {
    return bean(
        "HealthIndicator",
        call -> {
          NodeHealth health = check.apply(beans.getBean(Swarm.class));
          Object builder = invoke(type("Health"), "status", health.status());
          boolean hidesDetails =
              call.getArguments().length > 0 && call.getArguments()[0].equals(false);
          return invoke(
              hidesDetails ? builder : invoke(builder, "withDetails", health.details()), "build");
        });
  }

  private Object withMembers(Object groups) {
    Method get = ClassUtils.getMethod(type("HealthEndpointGroups"), "get", String.class);
    return ProbeGroups.extend(
        groups, name -> ReflectionUtils.invokeMethod(get, groups, name), environment);
  }

  /** Defines a bean that answers each method of an interface with {@code implementation}. */
  private static RootBeanDefinition bean(String type, MethodInterceptor implementation) {
    MethodInterceptor ownMethods =
        call ->
            call.getMethod().getDeclaringClass() == Object.class
                ? call.proceed()
                : implementation.invoke(call);
    ProxyFactory proxy = new ProxyFactory(type(type), ownMethods);
    proxy.setTarget(new Object());
    RootBeanDefinition definition = new RootBeanDefinition(type(type));
    definition.setInstanceSupplier(proxy::getProxy);
    return definition;
  }

  private static Class<?> type(String name) {
    return ClassUtils.resolveClassName(PACKAGE + name, Boot3Health.class.getClassLoader());
  }

  /** Calls a method of an object, or a static method if {@code target} is a class. */
  private static Object invoke(Object target, String method, Object... arguments)
      throws ReflectiveOperationException {
    MethodInvoker invoker = new MethodInvoker();
    if (target instanceof Class<?> type) {
      invoker.setTargetClass(type);
    } else {
      invoker.setTargetObject(target);
    }
    invoker.setTargetMethod(method);
    invoker.setArguments(arguments);
    invoker.prepare();
    return Objects.requireNonNull(invoker.invoke());
  }
}
