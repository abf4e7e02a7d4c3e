package dev.starling.spring.internal.caches;

import dev.starling.spring.internal.support.Proxies;
import dev.starling.swarm.Swarm;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcher;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.AbstractCacheResolver;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Lets each {@link CacheManager} hand out {@link CacheView}s. The beans keep their classes. */
public final class CachePostProcessor
    implements BeanPostProcessor, SmartInitializingSingleton, DisposableBean {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  private final ApplicationContext context;
  private final EvictionTopic topic;
  private final RunningCalls running = new RunningCalls();
  private final Viewing interceptor = this::intercept;

  private interface Viewing extends MethodInterceptor {}

  /** Counts the calls of methods that evict or put, and have not returned. */
  private static final class RunningCalls implements MethodInterceptor {
    private final LongAdder count = new LongAdder();

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
      count.increment();
      try {
        return call.proceed();
      } finally {
        count.decrement();
      }
    }
  }

  public CachePostProcessor(ApplicationContext context) {
    this.context = context;
    // The bean with the properties does not exist yet.
    this.topic =
        new EvictionTopic(
            new HashSet<>(
                Binder.get(context.getEnvironment())
                    .bind(CacheSettings.EXEMPT, Bindable.setOf(String.class))
                    .orElseGet(Set::of)));
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (bean instanceof CacheManager manager && !(bean instanceof ScopedObject)) {
      return wrap(manager);
    } else if (bean instanceof Cache cache) {
      Cache view = topic.caches.view(cache);
      return bean.getClass().isInstance(view) ? view : bean;
    } else if (bean instanceof Advised proxy && !proxy.isFrozen()) {
      watch(proxy);
    }
    return bean;
  }

  private void watch(Advised proxy) {
    for (Advisor each : proxy.getAdvisors()) {
      if (each instanceof PointcutAdvisor caching
          && each.getAdvice() instanceof CacheAspectSupport aspect) {
        var changing = new ComposablePointcut(caching.getPointcut()).intersection(changes(aspect));
        proxy.addAdvisor(proxy.indexOf(each), new DefaultPointcutAdvisor(changing, running));
      }
    }
  }

  private static StaticMethodMatcher changes(CacheAspectSupport aspect) {
    return new StaticMethodMatcher() {
      @Override
      public boolean matches(Method method, Class<?> type) {
        var source = aspect.getCacheOperationSource();
        var operations = source == null ? null : source.getCacheOperations(method, type);
        return operations != null
            && !operations.stream().allMatch(CacheableOperation.class::isInstance);
      }
    };
  }

  /** Returns whether a bean has cache annotations whose evictions reach other instances. */
  public static boolean isWatched(Object bean) {
    return Proxies.hasAdvice(bean, RunningCalls.class);
  }

  /** Returns whether a bean is a cache or a manager whose evictions reach other instances. */
  public static boolean isSharedCache(Object bean) {
    return bean instanceof CacheView.Facade || Proxies.hasAdvice(bean, Viewing.class);
  }

  /** The node is about to leave. Only the named beans may begin further work. */
  public void finish(Set<String> busyBeans) {
    if (busyBeans.isEmpty() && running.count.sum() == 0 && topic.caches.uncommitted.sum() == 0) {
      topic.finish();
    } else {
      LOG.log(
          Level.INFO,
          "other instances will clear their caches, because {0} may evict after the node has left",
          busyBeans.isEmpty() ? "a running method or transaction" : "the beans " + busyBeans);
    }
  }

  private CacheManager wrap(CacheManager manager) {
    if (isWrapped(manager)) {
      return manager;
    }
    Class<?> type = ClassUtils.getUserClass(manager);
    Method getCache = ClassUtils.getMethod(type, "getCache", String.class);
    ProxyFactory proxy = new ProxyFactory(manager);
    proxy.setProxyTargetClass(!Modifier.isFinal(type.getModifiers() | getCache.getModifiers()));
    proxy.addAdvice(interceptor);
    CacheManager wrapped = (CacheManager) proxy.getProxy(context.getClassLoader());
    // These may have entries already.
    manager.getCacheNames().forEach(wrapped::getCache);
    return wrapped;
  }

  private boolean isWrapped(CacheManager manager) {
    return manager instanceof Advised proxy && proxy.indexOf(interceptor) >= 0;
  }

  private @Nullable Object intercept(MethodInvocation call) throws Throwable {
    CacheManager manager = (CacheManager) Objects.requireNonNull(call.getThis());
    String method = call.getMethod().getName();
    if (method.equals("resetCaches") || method.equals("removeCache")) {
      Object[] named = call.getArguments();
      for (String name : List.copyOf(manager.getCacheNames())) {
        Cache cache = named.length == 0 || name.equals(named[0]) ? manager.getCache(name) : null;
        if (cache != null && topic.caches.view(cache) instanceof CacheView.Facade local) {
          local.view().clear();
        }
      }
    }
    Object result = call.proceed();
    return result instanceof Cache cache && call.getMethod().getReturnType() == Cache.class
        ? topic.caches.view(cache)
        : result;
  }

  @Override
  public void afterSingletonsInstantiated() {
    Map<String, CacheManager> managers = context.getBeansOfType(CacheManager.class, false, true);
    managers.forEach((name, manager) -> {
      if (!isWrapped(manager) && !(manager instanceof ScopedObject)) {
        LOG.log(
            Level.WARNING,
            "{0} has no effect on the bean {1}, which was created before the starter; if a"
                + " post-processor needs it, inject it there with @Lazy",
            CacheSettings.SWITCH,
            name);
      }
    });
    if (wrapThoseOfResolvers() == 0 && managers.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "{0} has no effect without a CacheManager; add @EnableCaching",
          CacheSettings.SWITCH);
    }
    String group = context.getBean(CacheSettings.class).group();
    topic.open(
        context.getBean(Swarm.class),
        group == null || group.isEmpty()
            ? context.getEnvironment().getProperty("spring.application.name", "application")
            : group);
  }

  /** A {@code CachingConfigurer} can supply a manager that is no bean. Returns their number. */
  private int wrapThoseOfResolvers() {
    List<AbstractCacheResolver> resolvers =
        new ArrayList<>(context.getBeansOfType(AbstractCacheResolver.class, false, true).values());
    for (CacheAspectSupport aspect :
        context.getBeansOfType(CacheAspectSupport.class, false, true).values()) {
      if (aspect.getCacheResolver() instanceof AbstractCacheResolver resolver) {
        resolvers.add(resolver);
      }
    }
    resolvers.forEach(resolver -> resolver.setCacheManager(wrap(resolver.getCacheManager())));
    return resolvers.size();
  }

  @Override
  public void destroy() {
    topic.close();
  }
}
