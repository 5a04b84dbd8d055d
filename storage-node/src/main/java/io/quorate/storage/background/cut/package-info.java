/** Consistent cuts: revisions that several groups had at one instant. */
package io.quorate.storage.background.cut;
