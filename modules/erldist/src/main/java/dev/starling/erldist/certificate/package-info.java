/**
 * Certificates for connections over TLS, as Erlang's {@code inet_tls_dist} uses them: both sides
 * have a certificate, and both are verified.
 */
package dev.starling.erldist.certificate;
