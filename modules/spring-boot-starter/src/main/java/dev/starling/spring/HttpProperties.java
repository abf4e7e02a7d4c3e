package dev.starling.spring;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the dashboard and HTTP API beside those of {@link SwarmProperties.Http}.
 *
 * @param tokenFile File with the secret that clients must send.
 * @param readToken Secret of clients that may only read.
 * @param readTokenFile File with the secret of clients that may only read.
 * @param tlsCert PEM file with the certificate for HTTPS. Default: plain HTTP.
 * @param tlsKey PEM file with the unencrypted key of the certificate for HTTPS.
 * @param handleMessages Whether the server confirms each message at once, for its clients.
 * @param inbox Whether messages wait until a client deletes them, instead of going to handlers.
 */
@ConfigurationProperties("starling.http")
record HttpProperties(
    @Nullable Path tokenFile,
    @Nullable String readToken,
    @Nullable Path readTokenFile,
    @Nullable Path tlsCert,
    @Nullable Path tlsKey,
    @DefaultValue("false") boolean handleMessages,
    @DefaultValue("false") boolean inbox) {}
