package dev.starling.spring;

import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The starter's tests of a refresh, with the scope of Spring Cloud. */
class SpringCloudTest extends RefreshedJobsTest {
  @Override
  void addScope(AnnotationConfigApplicationContext context) {
    context.register(RefreshAutoConfiguration.class);
  }

  @Override
  void destroyScopedBeans(AnnotationConfigApplicationContext context) {
    context.getBean(RefreshScope.class).refreshAll();
  }
}
