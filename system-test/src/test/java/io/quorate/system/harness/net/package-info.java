/**
 * Clusters in network namespaces, whose links, clocks and disks a test can manipulate. They need
 * root. The faults that use these means are in {@code fault.inject}.
 */
@NullMarked
package io.quorate.system.harness.net;

import org.jspecify.annotations.NullMarked;
