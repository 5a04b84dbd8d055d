/** The node's gRPC port: authentication of callers, and the services behind it. */
package io.quorate.storage.rpc;
