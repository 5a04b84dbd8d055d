/**
 * The services of {@code quorate.internal.v1}, which only gateways and other nodes may call. They
 * decode requests and delegate to other packages. {@code StorageNode.internalServices} lists all of
 * them, including the few that are in the package of their subject, such as {@code cut}.
 */
package io.quorate.storage.service.internal;
