/** Bulk writes: many keys in one request, which are sent to their groups as sorted blocks. */
package io.quorate.gateway.bulk;
