package io.quorate.client;

import java.nio.file.Path;

/**
 * PEM files for mutual TLS with storage nodes. Nodes require a client certificate signed by the
 * cluster's CA. The certificate names no tenant and grants no permissions.
 *
 * @param certificate the client certificate
 * @param privateKey the certificate's private key
 * @param ca the certificate of the CA that signed the nodes' certificates
 */
public record NodeTls(Path certificate, Path privateKey, Path ca) {}
