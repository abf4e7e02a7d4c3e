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
  private static final String INDICATOR = "HealthIndicator";
  private static final String GROUPS = "HealthEndpointGroupsPostProcessor";

  private final Environment environment;

  Boot3Health(Environment environment) {
    this.environment = environment;
  }

  @Override
  public void registerBeanDefinitions(
      AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
    if (!NodeHealth.isEnabled(environment)) {
      return;
    }
    registry.registerBeanDefinition(
        NodeHealth.LOOP + "HealthIndicator", definition(INDICATOR, "loop"));
    registry.registerBeanDefinition(
        NodeHealth.QUORUM + "HealthIndicator", definition(INDICATOR, "quorum"));
    registry.registerBeanDefinition("starlingHealthGroups", definition(GROUPS, "groups"));
  }

  /** With a factory method, because AOT processing cannot generate code for a supplier. */
  private static RootBeanDefinition definition(String type, String method) {
    RootBeanDefinition definition = new RootBeanDefinition(Boot3Health.class);
    definition.setUniqueFactoryMethodName(method);
    definition.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
    definition.setTargetType(type(type));
    return definition;
  }

  /** Creates the indicator {@link NodeHealth#LOOP}. */
  public static Object loop(BeanFactory beans) {
    return indicator(beans, NodeHealth::ofLoop);
  }

  /** Creates the indicator {@link NodeHealth#QUORUM}. */
  public static Object quorum(BeanFactory beans, Environment environment) {
    boolean needsMajority = NodeHealth.needsMajority(environment);
    return indicator(beans, swarm -> NodeHealth.ofQuorum(swarm, needsMajority));
  }

  /** Creates the post-processor that adds both to the probes. */
  public static Object groups(Environment environment) {
    return bean(GROUPS, call -> withMembers(call.getArguments()[0], environment));
  }

  private static Object indicator(BeanFactory beans, Function<Swarm, NodeHealth> check) {
    return bean(
        INDICATOR,
        call -> {
          NodeHealth health = check.apply(beans.getBean(Swarm.class));
          Object builder = invoke(type("Health"), "status", health.status());
          boolean hidesDetails =
              call.getArguments().length > 0 && call.getArguments()[0].equals(false);
          return invoke(
              hidesDetails ? builder : invoke(builder, "withDetails", health.details()), "build");
        });
  }

  private static Object withMembers(Object groups, Environment environment) {
    Method get = ClassUtils.getMethod(type("HealthEndpointGroups"), "get", String.class);
    return ProbeGroups.extend(
        groups, name -> ReflectionUtils.invokeMethod(get, groups, name), environment);
  }

  /** Creates a bean that answers each method of an interface with {@code implementation}. */
  private static Object bean(String type, MethodInterceptor implementation) {
    MethodInterceptor ownMethods =
        call ->
            call.getMethod().getDeclaringClass() == Object.class
                ? call.proceed()
                : implementation.invoke(call);
    ProxyFactory proxy = new ProxyFactory(type(type), ownMethods);
    proxy.setTarget(new Object());
    return proxy.getProxy();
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
