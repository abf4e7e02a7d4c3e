/** Discovery by DNS records. */
package dev.starling.discovery.dns;
