package io.quorate.gateway.issuer;

import io.quorate.proto.config.HostPort;
import java.nio.file.Path;

/**
 * A Kubernetes cluster whose API server has the keys of its service account tokens.
 *
 * @param url the claim {@code iss} of those tokens, which need not be reachable
 * @param authority PEM file of the CA of the API server's certificate
 * @param tokenFile has the gateway's own token for the API server, and may be rotated
 */
public record KubernetesIssuer(String url, HostPort apiServer, Path authority, Path tokenFile) {}
