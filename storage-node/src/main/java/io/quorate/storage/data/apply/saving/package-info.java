/** Opens a replica's store, saves it as snapshots and increments, and verifies it. */
package io.quorate.storage.data.apply.saving;
