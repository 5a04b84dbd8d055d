/** The clock by which a node measures intervals. */
package io.quorate.storage.platform.clock;
