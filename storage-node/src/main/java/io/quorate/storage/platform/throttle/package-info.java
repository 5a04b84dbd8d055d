/** Limits background work, so that requests keep their share of disk and CPU. */
package io.quorate.storage.platform.throttle;
