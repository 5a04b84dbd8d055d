/** The catalog's rules for machines and their tokens. */
package io.quorate.storage.control.admin.machine;
