/** The settings that several protocols read. Users set them through {@code SwarmBuilder}. */
package dev.starling.core.config;
