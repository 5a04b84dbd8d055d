/** Node identity: what the data directory stores, and which peers the node accepts. */
package io.quorate.storage.platform.identity;
