/** What a node knows about the cluster, and how it talks to other nodes. */
package io.quorate.storage.cluster;
