/** The public gRPC API on a storage node. */
package io.quorate.storage.rpc.api;
