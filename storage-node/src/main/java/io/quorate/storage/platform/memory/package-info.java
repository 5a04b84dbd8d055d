/** The memory budget that all groups, streams and peers of a node share. */
package io.quorate.storage.platform.memory;
