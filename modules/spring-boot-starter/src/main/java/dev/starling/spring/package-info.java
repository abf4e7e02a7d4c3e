/**
 * Spring Boot support: each instance of an application becomes a node of one swarm. See {@code
 * docs/guides/spring-boot.md}.
 */
@NullMarked
package dev.starling.spring;

import org.jspecify.annotations.NullMarked;
