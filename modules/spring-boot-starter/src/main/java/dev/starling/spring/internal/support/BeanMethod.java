package dev.starling.spring.internal.support;

import java.lang.System.Logger.Level;
import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * An annotated method that the starter calls, through the proxy of its bean if there is one.
 *
 * @param type the class of the bean behind the proxy
 */
public record BeanMethod<A extends Annotation>(
    String beanName, Object bean, Class<?> type, Method method, A annotation) {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  /** Returns the methods with an annotation in all beans, and creates those that are lazy. */
  static <A extends Annotation> List<BeanMethod<A>> find(
      ConfigurableListableBeanFactory beans, Class<A> annotation) {
    List<BeanMethod<A>> found = new ArrayList<>();
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      for (Method method : annotated(beans, name, annotation)) {
        Class<?> type =
            ClassUtils.getUserClass(
                Objects.requireNonNull(AutoProxyUtils.determineTargetClass(beans, name)));
        A settings =
            Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, annotation));
        BeanMethod<A> each = new BeanMethod<>(name, beans.getBean(name), type, method, settings);
        each.require(beans.isSingleton(name), "its bean is no singleton");
        found.add(each.callable());
      }
    }
    return found;
  }

  /** Passes on each method with an annotation, and the class of its bean. Creates no bean. */
  public static void forEachDeclared(
      ConfigurableListableBeanFactory beans,
      Class<? extends Annotation> annotation,
      BiConsumer<Class<?>, Method> action) {
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      for (Method method : annotated(beans, name, annotation)) {
        action.accept(
            Objects.requireNonNull(AutoProxyUtils.determineTargetClass(beans, name)), method);
      }
    }
  }

  private static Set<Method> annotated(
      ConfigurableListableBeanFactory beans, String name, Class<? extends Annotation> annotation) {
    try {
      Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
      if (type == null
          || ScopedProxyUtils.isScopedTarget(name)
          || type.getName().startsWith("org.springframework.")) {
        return Set.of();
      }
      ReflectionUtils.MethodFilter filter =
          method -> AnnotatedElementUtils.hasAnnotation(method, annotation);
      return MethodIntrospector.selectMethods(ClassUtils.getUserClass(type), filter);
    } catch (RuntimeException | LinkageError e) {
      // A bean of a library may name classes of optional dependencies that are absent.
      LOG.log(Level.DEBUG, "cannot read the methods of the bean " + name, e);
      return Set.of();
    }
  }

  private BeanMethod<A> callable() {
    require(
        method.getReturnType() == void.class,
        "does not return void; let it wait for its result, for example with block() or join()");
    int hidden = method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL);
    require(
        hidden == 0 || !AopUtils.isAopProxy(bean),
        "is " + Modifier.toString(hidden) + ", so the proxy of its bean cannot pass calls on");
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    return new BeanMethod<>(beanName, bean, type, invocable, annotation);
  }

  /** Returns the type of a parameter, with the type arguments of the bean's class. */
  public ResolvableType parameter(int index) {
    return ResolvableType.forMethodParameter(
        AopUtils.getMostSpecificMethod(method, type), index, type);
  }

  /** Keeps the application from starting unless a condition holds. */
  public void require(boolean condition, String fault) {
    if (!condition) {
      throw refusal(fault);
    }
  }

  public IllegalStateException refusal(String fault) {
    return new IllegalStateException(
        "%s.%s has @%s, but %s"
            .formatted(
                type.getName(),
                method.getName(),
                annotation.annotationType().getSimpleName(),
                fault));
  }

  /** Calls the method, unless the application stops. Throws what it throws. */
  public void call(Calls calls, Object... arguments) throws Exception {
    if (calls.enter(Thread.currentThread())) {
      try {
        method.invoke(bean, arguments);
      } catch (InvocationTargetException e) {
        ReflectionUtils.rethrowException(e.getTargetException());
      } finally {
        calls.leave(Thread.currentThread());
      }
    }
  }
}
