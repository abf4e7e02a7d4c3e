/** Discovery by UDP multicast or broadcast, compatible with libcluster's gossip strategy. */
package dev.starling.discovery.gossip;
