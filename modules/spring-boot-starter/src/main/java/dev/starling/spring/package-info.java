/**
 * Spring Boot support: each instance of an application becomes a node of one swarm. See {@code
 * docs/guides/spring-boot.md}.
 *
 * <p>Beside the API, this package has the classes that Spring knows by name, and the check of their
 * properties. They cannot move: applications exclude an auto-configuration by its class name, and
 * the bean name of a properties record contains its class name. The work is done below {@code
 * internal}.
 */
@NullMarked
package dev.starling.spring;

import org.jspecify.annotations.NullMarked;
