/** Reads the text files of users and writes files that hold secrets, for the node and for kvctl. It depends on no other package of the service. */
@NullMarked
package io.canvass.kv.node.support.files;

import org.jspecify.annotations.NullMarked;
