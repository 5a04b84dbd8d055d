/** Many busy groups on nodes with the default heap. */
package io.quorate.system.fault.memory;
