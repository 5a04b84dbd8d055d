/** Cuts the links between servers, one at a time, while clients of each kind keep working. */
package io.quorate.system.fault.link;
