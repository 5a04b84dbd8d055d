package io.quorate.proto.tls;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The paths of a process's PEM files for TLS.
 *
 * @param certificate the process's certificate, followed by any intermediate CAs
 * @param ca the trusted CAs, one or more; without it the peer is not asked for a certificate, which
 *     suits a public server
 */
public record TlsFiles(Path certificate, Path privateKey, Optional<Path> ca) {}
