/** Tests of nodes whose files are damaged or lost, or whose disks are full. */
@NullMarked
package io.quorate.system.fault.damage;

import org.jspecify.annotations.NullMarked;
