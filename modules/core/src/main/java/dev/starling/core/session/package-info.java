/**
 * Sessions: what this node knows about each connection, and the one way in and out for messages.
 *
 * <p>{@code SessionManager} greets a connected node, makes it a member, checks its rights, and
 * passes its messages to the {@code ProtocolList}. {@code LinkScheduler} sends the messages of all
 * protocols. A protocol gets messages and hellos of a node only between the begin and the end of a
 * session.
 */
package dev.starling.core.session;
