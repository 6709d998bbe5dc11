openapi: 3.1.0
info:
  title: Canvass
  summary: A replicated key-value store over plain HTTP
  description: |
    Any node accepts any request, and contacts the leader for writes and linearizable reads.
    Errors are `application/problem+json` (RFC 9457), and their `type` links to a page on the node. For a failed write,
    `outcome` is `not-applied` or `unknown`.

    A request may set its own ID in `X-Request-Id`: 1 to 128 letters, digits and `. _ ~ : + / = @ -`. The response returns
    the ID in `X-Request-Id` and `Kv-Request-Id`. It also appears in problems, the audit log, and the logs of the node
    and the leader. An invalid ID is replaced with a generated one.

    Responses name their cluster in `Kv-Cluster-Id`. Any request may send that header back. A node of another cluster then
    returns 412 `cluster-changed` and does nothing.

    Responses also name the node in `Kv-Served-By`, the epoch in `Kv-Epoch` and, if one is known, the leader in
    `Kv-Leader`. A read has the store's revision in `Kv-Store-Revision`, and the level that was used in
    `Kv-Consistency`. A local read has `Kv-Staleness`: the time since the leader sent its last message, and the number
    of committed but unapplied entries. After a start, that is `contact=never, lag=unknown`, which fails any
    `max-staleness` or `max-lag`.

    An unknown, repeated, valueless or out-of-range parameter returns 400, and is never silently lowered. In a query,
    `+` is a space, and in a path it is a plus. In JSON, `key64` and `name64` are unpadded base64url, and `value64` is
    padded standard base64. After a 400, pipelined requests get no response. If an error occurs after the response has
    begun, the node closes the connection.
  version: v1
  license:
    name: Apache 2.0
    identifier: Apache-2.0
servers:
  - url: /
# The empty alternative applies when authentication is off.
security:
  - token: []
  - certificate: []
  - {}
tags:
  - name: keys
    description: Keys and values
  - name: transactions
    description: Operations on several keys
  - name: leases
    description: Expiry for keys and locks
  - name: locks
    description: Locks and elections
  - name: watching
    description: Streams of changes
  - name: cluster
    description: Members and leadership
  - name: operations
    description: Snapshots, compaction, version
  - name: security
    description: Roles, tokens, client certificates, identities and the audit log
paths:
  /v1/kv/{key}:
    parameters:
      - {$ref: '#/components/parameters/key'}
    get:
      tags: [keys]
      summary: Read a key or its history
      description: >-
        `ETag` and `Kv-Revision` have the key's revision, `Kv-Create-Revision` the one that created it, and `Kv-Version`
        its number of writes. A missing key has the ETag "0". `Kv-Lease` and `Kv-Ttl` have its lease and the granted
        TTL, not the remaining time. `Accept: application/json` returns 406 without format=json. Every version in a
        history can be read at its revision, also below the compact revision. A key without history returns 404, a
        compacted revision 410, and a future one 400.
      operationId: getKey
      parameters:
        - {$ref: '#/components/parameters/format'}
        - {$ref: '#/components/parameters/history'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/before'}
        - {$ref: '#/components/parameters/wait'}
        - {$ref: '#/components/parameters/consistency'}
        - {$ref: '#/components/parameters/max-staleness'}
        - {$ref: '#/components/parameters/max-lag'}
        - {$ref: '#/components/parameters/min-revision'}
        - {$ref: '#/components/parameters/revision'}
        - {$ref: '#/components/parameters/timeout'}
        - {$ref: '#/components/parameters/If-None-Match'}
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/Prefer'}
      responses:
        "200":
          description: The raw value. With format=json the response is a JSON Entry, and with history=true a JSON History
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        "304": {description: "The key still matches If-None-Match"}
        default: {$ref: '#/components/responses/Failure'}
    put:
      tags: [keys]
      summary: Write a key; the body is the value
      description: >-
        The value is stored as it is. A form or `Content-Encoding` returns 415, and `Content-Range` 400. A 201 has no
        `Location`. Under kv.require-precondition-prefixes, a write returns 428 unless it has a condition, or its
        transaction compares its key. So do range deletes and imports that overlap such a prefix, and the deletion of a
        counter, but not an addition.
      operationId: putKey
      parameters:
        - {$ref: '#/components/parameters/prev'}
        - {$ref: '#/components/parameters/ttl'}
        - {$ref: '#/components/parameters/lease'}
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/If-None-Match'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Prefer'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        "200":
          description: Replaced
          content:
            application/json: {schema: {$ref: '#/components/schemas/Receipt'}}
        "201":
          description: Created
          content:
            application/json: {schema: {$ref: '#/components/schemas/Receipt'}}
        "204": {description: "Written, and the request had return=minimal"}
        "307": {description: "Redirect to the leader, if Kv-Routing requested it"}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [keys]
      summary: Delete a key; succeeds even if the key does not exist
      operationId: deleteKey
      parameters:
        - {$ref: '#/components/parameters/prev'}
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/If-None-Match'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Prefer'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      responses:
        "200":
          description: The number of deleted keys
          content:
            application/json: {schema: {$ref: '#/components/schemas/Deleted'}}
        "204": {description: "Deleted, and the request had return=minimal"}
        "307": {description: "Redirect to the leader, if Kv-Routing requested it"}
        default: {$ref: '#/components/responses/Problem'}
  /v1/kv64/{key}:
    parameters:
      - {$ref: '#/components/parameters/key64'}
    get:
      tags: [keys]
      summary: Read a key or its history
      operationId: getKey64
      parameters:
        - {$ref: '#/components/parameters/format'}
        - {$ref: '#/components/parameters/history'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/before'}
        - {$ref: '#/components/parameters/wait'}
        - {$ref: '#/components/parameters/consistency'}
        - {$ref: '#/components/parameters/max-staleness'}
        - {$ref: '#/components/parameters/max-lag'}
        - {$ref: '#/components/parameters/min-revision'}
        - {$ref: '#/components/parameters/revision'}
        - {$ref: '#/components/parameters/timeout'}
        - {$ref: '#/components/parameters/If-None-Match'}
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/Prefer'}
      responses:
        "200":
          description: The raw value. With format=json the response is a JSON Entry, and with history=true a JSON History
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        "304": {description: "The key still matches If-None-Match"}
        default: {$ref: '#/components/responses/Failure'}
    put:
      tags: [keys]
      summary: Write a key; the body is the value
      operationId: putKey64
      parameters:
        - {$ref: '#/components/parameters/prev'}
        - {$ref: '#/components/parameters/ttl'}
        - {$ref: '#/components/parameters/lease'}
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/If-None-Match'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Prefer'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        "200":
          description: Replaced
          content:
            application/json: {schema: {$ref: '#/components/schemas/Receipt'}}
        "201":
          description: Created
          content:
            application/json: {schema: {$ref: '#/components/schemas/Receipt'}}
        "204": {description: "Written, and the request had return=minimal"}
        "307": {description: "Redirect to the leader, if Kv-Routing requested it"}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [keys]
      summary: Delete a key; succeeds even if the key does not exist
      operationId: deleteKey64
      parameters:
        - {$ref: '#/components/parameters/prev'}
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/If-None-Match'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Prefer'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      responses:
        "200":
          description: The number of deleted keys
          content:
            application/json: {schema: {$ref: '#/components/schemas/Deleted'}}
        "204": {description: "Deleted, and the request had return=minimal"}
        "307": {description: "Redirect to the leader, if Kv-Routing requested it"}
        default: {$ref: '#/components/responses/Problem'}
  /v1/kv:
    get:
      tags: [keys]
      summary: List a range of keys, in pages or as a stream
      description: >-
        A page holds at least one item, and the header `Link` leads to the next. limit, max-bytes and keys-only may
        change between pages, but the range may not. A lagging node waits for the cursor's revision. With sizes, a page
        covers at most 32 MiB of values. A page with a separator skips each folder in one step. A count takes about the
        same time for any range, except just after a start, for a revision with very many later changes, and with a
        separator. A count that times out returns 503. A stream does not support separator, sizes and after. A key that
        is too long for a URL is listed too. To name it, use a transaction, a batch or an import.
      operationId: getRange
      parameters:
        - {$ref: '#/components/parameters/prefix'}
        - {$ref: '#/components/parameters/prefix64'}
        - {$ref: '#/components/parameters/start'}
        - {$ref: '#/components/parameters/start64'}
        - {$ref: '#/components/parameters/end'}
        - {$ref: '#/components/parameters/end64'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/max-bytes'}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/reverse'}
        - {$ref: '#/components/parameters/keys-only'}
        - {$ref: '#/components/parameters/count-only'}
        - {$ref: '#/components/parameters/separator'}
        - {$ref: '#/components/parameters/consistency'}
        - {$ref: '#/components/parameters/max-staleness'}
        - {$ref: '#/components/parameters/max-lag'}
        - {$ref: '#/components/parameters/min-revision'}
        - {$ref: '#/components/parameters/revision'}
        - {$ref: '#/components/parameters/timeout'}
        - {name: sizes, in: query, description: Return the length of each value instead of the value, schema: {type: boolean, default: false}}
        - {name: after, in: query, description: Begin after this key or folder. A cursor overrides it, schema: {type: string}}
        - {name: after64, in: query, description: 'Like after, as base64url', schema: {type: string}}
      responses:
        "200":
          description: One page as JSON, or the whole range as NDJSON
          content:
            application/json: {schema: {$ref: '#/components/schemas/Page'}}
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [keys]
      summary: Delete all keys of a range
      operationId: deleteRange
      parameters:
        - {$ref: '#/components/parameters/prefix'}
        - {$ref: '#/components/parameters/prefix64'}
        - {$ref: '#/components/parameters/start'}
        - {$ref: '#/components/parameters/start64'}
        - {$ref: '#/components/parameters/end'}
        - {$ref: '#/components/parameters/end64'}
        - {$ref: '#/components/parameters/all'}
        - {$ref: '#/components/parameters/dryRun'}
        - {$ref: '#/components/parameters/partial'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      responses:
        "200":
          description: The number of deleted keys
          content:
            application/json: {schema: {$ref: '#/components/schemas/Deleted'}}
        "307": {description: "Redirect to the leader, if Kv-Routing requested it"}
        default: {$ref: '#/components/responses/Problem'}
  /v1/changes:
    get:
      tags: [keys]
      summary: List the newest changes in a range, without their values
      description: To follow later changes, watch from the response's revision plus 1.
      operationId: getChanges
      parameters:
        - {$ref: '#/components/parameters/prefix'}
        - {$ref: '#/components/parameters/prefix64'}
        - {$ref: '#/components/parameters/start'}
        - {$ref: '#/components/parameters/start64'}
        - {$ref: '#/components/parameters/end'}
        - {$ref: '#/components/parameters/end64'}
        - {$ref: '#/components/parameters/limit'}
      responses:
        "200":
          description: The changes after the compact revision, newest first
          content:
            application/json: {schema: {$ref: '#/components/schemas/Changes'}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/usage:
    get:
      tags: [keys]
      summary: List the folders below a prefix that take the most disk space
      description: >-
        The keys are exact. The bytes are estimates for the node that answers, and include history. They come from the
        indexes of its files and a sample of its changes, in blocks of about 4 KiB, so a small folder can show 0. Recent
        writes count before compression. Leases, locks and the Raft log belong to no folder. A folder includes those
        below it, and may be listed until the history of its deleted keys is compacted. The search covers 10,000 folders
        with 1 MiB of names, and 250,000 keys directly in them, where a key counts once more for each 512 bytes. Beyond
        that, folders with less than 1% of the bytes may be missing. A folder whose name exceeds 1024 bytes counts for
        the one above. The caller needs the right to read the prefix.
      operationId: getUsage
      parameters:
        - {$ref: '#/components/parameters/prefix'}
        - {$ref: '#/components/parameters/prefix64'}
        - {name: separator, in: query, description: The text that ends a folder, schema: {type: string, default: /}}
        - name: depth
          in: query
          description: The levels of folders to list
          schema: {type: integer, minimum: 1, maximum: 10, default: 1}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/consistency'}
        - {$ref: '#/components/parameters/max-staleness'}
        - {$ref: '#/components/parameters/max-lag'}
        - {$ref: '#/components/parameters/min-revision'}
        - {$ref: '#/components/parameters/timeout'}
      responses:
        "200":
          description: The totals of the prefix, and its folders, largest first
          content:
            application/json: {schema: {$ref: '#/components/schemas/Usage'}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/holders:
    get:
      tags: [leases]
      summary: List the principals that hold the most leases, and the most watches, waiters and streams on this node
      description: A caller without the right to monitor sees only itself among the holders.
      operationId: getHolders
      parameters:
        - {$ref: '#/components/parameters/limit'}
      responses:
        "200":
          description: The use and the limit of each budget, and its holders, largest first
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/txn:
    post:
      tags: [transactions]
      summary: Compare keys, then run one of two lists of operations atomically
      description: >-
        A put takes key, value, ttl, lease and prev. A delete takes a key or a range, and prev. An error names the
        invalid field, such as then[3].put.key. With on-fail=412, else may contain only get and range. A range with a
        limit in ascending order of keys counts only its items and one more key towards the keys that a transaction may
        read.
      operationId: transact
      parameters:
        - {$ref: '#/components/parameters/on-fail'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/Txn'}}
      responses:
        "200":
          description: The result of each operation
          content:
            application/json: {schema: {$ref: '#/components/schemas/TxnDone'}}
        "307": {description: "Redirect to the leader, if Kv-Routing requested it"}
        default: {$ref: '#/components/responses/Problem'}
  /v1/batch:
    post:
      tags: [transactions]
      summary: Run independent operations, one per line
      description: >-
        After a line fails for a temporary reason, later lines that could run out of order return 424. With an
        Idempotency-Key, send the whole batch again. Its writes are applied in the order of their lines, each at most
        once. A write that has already run returns its first result with replayed=true, and a get reads again. A line
        whose result has been deleted returns 410, and so does one that was forbidden when a later line ran. Results are
        sent while the client still sends. At most 64 lines are in flight, with the size of one transaction together.
      operationId: batch
      parameters:
        - {$ref: '#/components/parameters/Idempotency-Key'}
      requestBody:
        required: true
        content:
          application/x-ndjson: {schema: {type: string, format: binary}}
      responses:
        "200":
          description: One result per line
          content:
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/export:
    get:
      tags: [transactions]
      summary: Export the keys with a prefix at one revision
      operationId: exportKeys
      parameters:
        - {$ref: '#/components/parameters/prefix'}
        - {$ref: '#/components/parameters/prefix64'}
        - {$ref: '#/components/parameters/consistency'}
        - {$ref: '#/components/parameters/max-staleness'}
        - {$ref: '#/components/parameters/max-lag'}
        - {$ref: '#/components/parameters/min-revision'}
        - {$ref: '#/components/parameters/revision'}
        - {$ref: '#/components/parameters/timeout'}
      responses:
        "200":
          description: A header line, one line per key, and a trailer line
          content:
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/import:
    post:
      tags: [transactions]
      summary: Import the keys from an export
      description: >-
        An interrupted import reports the outcome unknown, and the keys written so far in `imported`. It can be sent
        again, also without an Idempotency-Key. With a key, a retry skips the transactions that were written, or returns
        410 if the result of the first has been deleted.
      operationId: importKeys
      parameters:
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {name: skip-leased, in: query, description: "Leave out the keys that had a lease, and ShedLock's locks", schema: {type: boolean, default: true}}
      requestBody:
        required: true
        content:
          application/x-ndjson: {schema: {type: string, format: binary}}
      responses:
        "200":
          description: The number of written keys in `imported`, and of leased keys and ShedLock's locks in `leased`
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/counters/{name}:
    parameters:
      - {$ref: '#/components/parameters/name'}
    get:
      tags: [keys]
      summary: Read a counter
      operationId: getCounter
      parameters:
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: The value
          content:
            application/json: {schema: {$ref: '#/components/schemas/Counter'}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      tags: [keys]
      summary: Add to a counter; a new counter starts at 0
      operationId: addToCounter
      parameters:
        - {$ref: '#/components/parameters/add'}
        - {$ref: '#/components/parameters/min'}
        - {$ref: '#/components/parameters/max'}
        - {$ref: '#/components/parameters/ttl-of-counter'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      requestBody:
        required: false
        content:
          application/json: {schema: {type: object, additionalProperties: false, properties: {add: {type: integer, format: int64}, min: {type: integer, format: int64}, max: {type: integer, format: int64}, ttl: {$ref: '#/components/schemas/Duration'}}}}
      responses:
        "200":
          description: The new value
          content:
            application/json: {schema: {$ref: '#/components/schemas/Counter'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [keys]
      summary: Delete a counter
      operationId: deleteCounter
      parameters:
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      responses:
        "200":
          description: The number of deleted keys
          content:
            application/json: {schema: {$ref: '#/components/schemas/Deleted'}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/counters64/{name}:
    parameters:
      - {$ref: '#/components/parameters/name64'}
    get:
      tags: [keys]
      summary: Read a counter (name in base64url)
      operationId: getCounter64
      parameters:
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: The value
          content:
            application/json: {schema: {$ref: '#/components/schemas/Counter'}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      tags: [keys]
      summary: Add to a counter; a new counter starts at 0 (name in base64url)
      operationId: addToCounter64
      parameters:
        - {$ref: '#/components/parameters/add'}
        - {$ref: '#/components/parameters/min'}
        - {$ref: '#/components/parameters/max'}
        - {$ref: '#/components/parameters/ttl-of-counter'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      requestBody:
        required: false
        content:
          application/json: {schema: {type: object, additionalProperties: false, properties: {add: {type: integer, format: int64}, min: {type: integer, format: int64}, max: {type: integer, format: int64}, ttl: {$ref: '#/components/schemas/Duration'}}}}
      responses:
        "200":
          description: The new value
          content:
            application/json: {schema: {$ref: '#/components/schemas/Counter'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [keys]
      summary: Delete a counter (name in base64url)
      operationId: deleteCounter64
      parameters:
        - {$ref: '#/components/parameters/Idempotency-Key'}
        - {$ref: '#/components/parameters/Kv-Routing'}
      responses:
        "200":
          description: The number of deleted keys
          content:
            application/json: {schema: {$ref: '#/components/schemas/Deleted'}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/compact:
    post:
      tags: [operations]
      summary: Delete the history below a revision
      operationId: compact
      parameters:
        - {$ref: '#/components/parameters/Idempotency-Key'}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [revision], additionalProperties: false, properties: {revision: {type: integer, format: int64}}}}
      responses:
        "200":
          description: The compact revision
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/migration:
    get:
      tags: [operations]
      summary: Read the state and the data of a migration from etcd
      description: For `kvctl migrate-etcd`. The response is a `MigrationPage` of `migration.proto`.
      operationId: getMigration
      parameters:
        - {name: list, in: query, description: Also return one page of this data, schema: {type: string, enum: [keys, leases]}}
        - {name: after, in: query, description: The last key or lease ID of the previous page in base64url, schema: {type: string}}
      responses:
        "200":
          description: The state, the page and the node's limits
          content:
            application/x-protobuf: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/migration/{step}:
    post:
      tags: [operations]
      summary: Apply one step of a migration from etcd
      description: For `kvctl migrate-etcd`. The body is a `MigrationStep` of `migration.proto`. Safe to repeat.
        The step `keys` only reads. Its body is a key that is too long for a URL, and it returns the `MigrationPage` after that key.
        The steps `users` and `check-users` take an `AuthEdit` of `command.proto`, and return an `AuthCopied`.
      operationId: applyMigrationStep
      parameters:
        - {name: step, in: path, required: true, description: The kind of the step in the body, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/x-protobuf: {schema: {type: string, format: binary}}
      responses:
        "200":
          description: The new `MigrationState`
          content:
            application/x-protobuf: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/whoami:
    get:
      tags: [security]
      summary: Show the caller's identity and rights
      operationId: whoAmI
      responses:
        "200":
          description: The principal and its rights
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/check:
    get:
      tags: [security]
      summary: Check the caller's credentials, without an error status
      security: [{}, {token: []}]
      operationId: checkCredentials
      responses:
        "200":
          description: Whether they are accepted and, if so, the principal and its rights
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/roles:
    get:
      tags: [security]
      summary: List roles
      operationId: getRoles
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {name: after, in: query, description: Return only names after this one, schema: {type: string}}
      responses:
        "200":
          description: A page
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/roles/{name}:
    get:
      tags: [security]
      summary: Read a role
      operationId: getRole
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      responses:
        "200":
          description: The role
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      tags: [security]
      summary: Create or replace a role
      operationId: putRole
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [rights], additionalProperties: false, properties: {rights: {type: array, maxItems: 64, items: {type: object, required: [right], additionalProperties: false, properties: {right: {type: string, enum: [read, write, lock, report, propose, monitor, backup, admin]}, prefix: {type: string}, prefix64: {type: string}, key: {type: string}, key64: {type: string}, start: {type: string}, start64: {type: string}, end: {type: string}, end64: {type: string}}}}}}}
      responses:
        "200":
          description: Changed; 201 if it is new
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [security]
      summary: Delete an unused role
      operationId: deleteRole
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      responses:
        "200":
          description: Done
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/tokens:
    get:
      tags: [security]
      summary: List tokens, without their secrets
      operationId: getTokens
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {name: after, in: query, description: Return only names after this one, schema: {type: string}}
      responses:
        "200":
          description: A page
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      tags: [security]
      summary: Create a token; its secret is shown only once
      operationId: makeToken
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [name, roles], additionalProperties: false, properties: {name: {type: string}, roles: {type: array, minItems: 1, maxItems: 16, items: {type: string}}, ttl: {type: string}}}}
      responses:
        "201":
          description: The token
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/tokens/{name}:
    get:
      tags: [security]
      summary: Read a token, without its secret
      operationId: getToken
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      responses:
        "200":
          description: The token
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [security]
      summary: Revoke a token
      operationId: revokeToken
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      responses:
        "200":
          description: Done
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/tokens/{name}/rotate:
    post:
      tags: [security]
      summary: Rotate a token's secret; the old secret stays valid during the overlap
      operationId: rotateToken
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      requestBody:
        content:
          application/json: {schema: {type: object, additionalProperties: false, properties: {ttl: {type: string}, overlap: {type: string}}}}
      responses:
        "200":
          description: The token, shown once
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/certificates:
    get:
      tags: [security]
      summary: List registered client certificates
      operationId: getCertificates
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {name: after, in: query, description: Return only names after this one, schema: {type: string}}
      responses:
        "200":
          description: A page
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/certificates/{name}:
    get:
      tags: [security]
      summary: Read a registered client certificate
      operationId: getCertificate
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      responses:
        "200":
          description: The certificate
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      tags: [security]
      summary: Register a client certificate as a principal
      operationId: putCertificate
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [certificate, roles], additionalProperties: false, properties: {certificate: {type: string}, roles: {type: array, minItems: 1, maxItems: 16, items: {type: string}}, ttl: {type: string}}}}
      responses:
        "200":
          description: Changed; 201 if it is new
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [security]
      summary: Unregister a client certificate
      operationId: deleteCertificate
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      responses:
        "200":
          description: Done
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/identities:
    get:
      tags: [security]
      summary: List identities
      description: Each item is as in getIdentity.
      operationId: getIdentities
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {name: after, in: query, description: Return only names after this one, schema: {type: string}}
      responses:
        "200":
          description: A page
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/identities/{name}:
    get:
      tags: [security]
      summary: Read an identity
      operationId: getIdentity
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      responses:
        "200":
          description: >-
            The identity. With `missingClaim`, it names no owner and matches nothing. It has a `warning` if users can
            edit its claims, or this node lacks its issuer
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      tags: [security]
      summary: Give roles to the JWTs that have certain claims
      operationId: putIdentity
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [issuer, claims, roles]
              additionalProperties: false
              properties:
                issuer: {type: string, description: A name in kv.security.issuers}
                claims: {type: object, minProperties: 1, maxProperties: 16, additionalProperties: {type: string}}
                roles: {type: array, minItems: 1, maxItems: 16, items: {type: string}}
                ttl: {type: string}
      responses:
        "200":
          description: Changed; 201 if it is new. It may have a `warning`, as in getIdentity
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [security]
      summary: Delete an identity
      operationId: deleteIdentity
      parameters:
        - {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$"}}
      responses:
        "200":
          description: Done
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/auth/apply:
    post:
      tags: [security]
      summary: Make the roles and principals match a declaration
      operationId: applyAccess
      parameters:
        - {$ref: '#/components/parameters/dryRun'}
        - {name: prune, in: query, description: "Delete what is not declared, except the caller, users and roles in use", schema: {type: boolean, default: false}}
        - {name: overlap, in: query, description: How long a replaced secret stays valid, schema: {type: string, default: 1d}}
        - name: Kv-Declaration-Name
          in: header
          description: The name of a declaration that has none in its body
          schema: {type: string, maxLength: 2048}
        - name: Kv-Declaration-Location
          in: header
          deprecated: true
          description: The path that names a file without a name. It is refused where it could mean another file
          schema: {type: string, maxLength: 2048}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name:
                  type: string
                  maxLength: 63
                  description: >-
                    Marks the entries, and deletes those that only this name declared before. Without a name, only
                    prune deletes.
                formerly:
                  type: array
                  maxItems: 1000
                  items: {type: string, maxLength: 2048}
                  description: The names whose entries pass to this one
                roles: {type: array, maxItems: 1000, items: {type: object, required: [name, rights], additionalProperties: false, properties: {name: {type: string}, rights: {description: As in putRole, type: array, minItems: 1, maxItems: 64, items: {type: object}}}}}
                tokens: {type: array, maxItems: 10000, items: {type: object, required: [name, token, roles], additionalProperties: false, properties: {name: {type: string}, token: {type: string, minLength: 32, maxLength: 512}, roles: {type: array, minItems: 1, maxItems: 16, items: {type: string}}, expiresAt: {type: string, format: date-time}}}}
                identities:
                  type: array
                  maxItems: 10000
                  items: {type: object, description: "As in putIdentity, with name, and expiresAt in place of ttl"}
                certificates: {type: array, maxItems: 10000, items: {type: object, required: [name, certificate, roles], additionalProperties: false, properties: {name: {type: string}, certificate: {type: string}, roles: {type: array, minItems: 1, maxItems: 16, items: {type: string}}, expiresAt: {type: string, format: date-time}}}}
      responses:
        "200":
          description: The changes
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/audit:
    get:
      tags: [security]
      summary: List this node's recent audit entries
      operationId: getAudit
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {name: after, in: query, description: Return only entries after this sequence number, schema: {type: integer, format: int64, minimum: 0}}
      responses:
        "200":
          description: The entries, oldest first
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/leases:
    get:
      tags: [leases]
      summary: List leases
      description: >-
        The pages are read at different times, so they do not form a snapshot.
      operationId: getLeases
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: A page
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      tags: [leases]
      summary: Create a lease
      operationId: grantLease
      parameters:
        - {$ref: '#/components/parameters/Idempotency-Key'}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [ttl], additionalProperties: false, properties: {ttl: {$ref: '#/components/schemas/Duration'}}}}
      responses:
        "201":
          description: The lease
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lease'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [leases]
      summary: Revoke the leases of one owner
      description: A request reads 1,000 leases of all owners. Repeat it with the next cursor while there are more.
      operationId: revokeLeasesOf
      parameters:
        - {name: owner, in: query, required: true, description: The owner, schema: {type: string, minLength: 1}}
        - {$ref: '#/components/parameters/cursor'}
      responses:
        "200":
          description: The number of revoked leases
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/leases/{id}:
    parameters:
      - {$ref: '#/components/parameters/leaseId'}
    get:
      tags: [leases]
      summary: Read a lease and its keys
      operationId: getLease
      parameters:
        - {$ref: '#/components/parameters/keys'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: The lease
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lease'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [leases]
      summary: Revoke a lease, and delete its keys and locks
      operationId: revokeLease
      parameters:
        - {$ref: '#/components/parameters/Idempotency-Key'}
      responses:
        "200":
          description: The lease was revoked
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/leases/{id}/keepalive:
    parameters:
      - {$ref: '#/components/parameters/leaseId'}
    post:
      tags: [leases]
      summary: Renew a lease for its full TTL
      description: >-
        A renewal needs a majority, but usually no disk write. One that fails with a 5xx status may still have restarted
        the TTL. With the header `Kv-Renewal: unhurried`, it may wait 100 ms for others, which saves CPU time.
      operationId: keepLeaseAlive
      responses:
        "200":
          description: The lease
          content:
            application/json: {schema: {$ref: '#/components/schemas/Lease'}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/heartbeat:
    put:
      tags: [leases]
      summary: Renew several leases, and show their places in queues
      description: >-
        Each lease is renewed as by keepalive, and has its result at the same position. One that is unknown or forbidden
        has an error, and affects no other. A place needs the right `lock` on its name. The result leaves out `place` if
        the node cannot tell now.
      operationId: heartbeat
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [leases]
              additionalProperties: false
              properties:
                leases:
                  type: array
                  minItems: 1
                  maxItems: 100
                  items: {type: object, required: [id], additionalProperties: false, properties: {id: {type: string}, lock: {type: string}, election: {type: string}, token: {type: integer, format: int64}, key: {type: string}}}
      responses:
        "200":
          description: A result for each lease
          content:
            application/json:
              schema:
                type: object
                required: [leases]
                properties:
                  leases:
                    type: array
                    items: {type: object, required: [id], properties: {id: {type: string}, ttl: {$ref: '#/components/schemas/Duration'}, place: {type: string, enum: [holding, waiting, gone]}, error: {type: object}}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/turns/{client}/watch:
    parameters:
      - {name: client, in: path, required: true, description: The part before '-' in the id of each of the client's places, schema: {type: string, pattern: '^[A-Za-z0-9_]{1,62}$'}}
    get:
      tags: [watching]
      summary: Learn when a place reaches the front of its queue
      description: >-
        The event `turn` comes at the start, and whenever a waiting place of this client becomes the holder. It has no
        data, and a heartbeat shows which place it was.
      operationId: watchTurns
      parameters:
        - {$ref: '#/components/parameters/require-leader'}
        - {$ref: '#/components/parameters/progress'}
      responses:
        "200":
          description: A stream
          content:
            text/event-stream: {schema: {type: string}}
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/locks:
    get:
      tags: [locks]
      summary: List the held locks
      description: >-
        Each lock has its first ten waiters. The pages are read at different times, so they do not form a snapshot. The
        caller needs the right `lock` on the prefix.
      operationId: getLocks
      parameters:
        - {$ref: '#/components/parameters/prefix'}
        - {$ref: '#/components/parameters/prefix64'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: A page
          content:
            application/json: {schema: {$ref: '#/components/schemas/QueuePage'}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/locks/{name}:
    parameters:
      - {$ref: '#/components/parameters/name'}
    get:
      tags: [locks]
      summary: Show the lock's holder and waiters
      operationId: getLock
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: The queue
          content:
            application/json: {schema: {$ref: '#/components/schemas/Queue'}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      tags: [locks]
      summary: Acquire, wait for or renew a lock
      description: >-
        Retries with the same owner share one place in the queue, so an earlier one that gives up cannot release the
        lock. A request that was delayed before it joined the queue can take a lock that its owner has already released.
        A wait that fails may keep its place: with ttl, it returns 409 or 503, and the place expires within the TTL plus
        30 s, as after a crash of the node. With lease, it returns 504, and the place lasts as long as the lease. If the
        waiter's lease ends, it gets 404 if it sent lease, or 409 if it sent ttl.
      operationId: takeLock
      parameters:
        - {$ref: '#/components/parameters/wait'}
        - {$ref: '#/components/parameters/queue'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [owner], additionalProperties: false, properties: {owner: {type: string}, id: {$ref: '#/components/schemas/AcquisitionId'}, ttl: {$ref: '#/components/schemas/Duration'}, lease: {type: string}}}}
      responses:
        "200":
          description: Renewed
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        "201":
          description: Acquired
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        "202":
          description: Queued
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [locks]
      summary: Release a lock, or leave its queue
      description: >-
        If-Match has the token. Without it, the response is 428. An unknown token returns 412 if the lock is held, and
        released=false if it is free.
      operationId: releaseLock
      parameters:
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
      responses:
        "200":
          description: The current holder
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/locks/{name}/watch:
    parameters:
      - {$ref: '#/components/parameters/name'}
    get:
      tags: [watching]
      summary: Watch a lock's queue
      description: >-
        Each event has the holder, or null, and the first 100 waiters. A slow reader gets only the latest state.
      operationId: watchLock
      parameters:
        - {$ref: '#/components/parameters/require-leader'}
        - {$ref: '#/components/parameters/progress'}
      responses:
        "200":
          description: A stream
          content:
            text/event-stream: {schema: {type: string}}
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/elections:
    get:
      tags: [locks]
      summary: List the elections that have a leader
      operationId: getElections
      parameters:
        - {$ref: '#/components/parameters/prefix'}
        - {$ref: '#/components/parameters/prefix64'}
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/cursor'}
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: A page
          content:
            application/json: {schema: {$ref: '#/components/schemas/QueuePage'}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/elections/{name}:
    parameters:
      - {$ref: '#/components/parameters/name'}
    get:
      tags: [locks]
      summary: Show the election's leader and waiting candidates
      operationId: getElection
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: The queue
          content:
            application/json: {schema: {$ref: '#/components/schemas/Queue'}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      tags: [locks]
      summary: Campaign in an election, or renew leadership
      operationId: takeElection
      parameters:
        - {$ref: '#/components/parameters/wait'}
        - {$ref: '#/components/parameters/queue'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [candidate], additionalProperties: false, properties: {candidate: {type: string}, id: {$ref: '#/components/schemas/AcquisitionId'}, ttl: {$ref: '#/components/schemas/Duration'}, lease: {type: string}}}}
      responses:
        "200":
          description: Renewed
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        "201":
          description: Acquired
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        "202":
          description: Queued
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [locks]
      summary: Resign, or leave the election's queue
      operationId: releaseElection
      parameters:
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
      responses:
        "200":
          description: The current holder
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/elections/{name}/watch:
    parameters:
      - {$ref: '#/components/parameters/name'}
    get:
      tags: [watching]
      summary: Watch an election's queue
      operationId: watchElection
      parameters:
        - {$ref: '#/components/parameters/require-leader'}
        - {$ref: '#/components/parameters/progress'}
      responses:
        "200":
          description: A stream
          content:
            text/event-stream: {schema: {type: string}}
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/locks64/{name}:
    parameters:
      - {$ref: '#/components/parameters/name64'}
    get:
      tags: [locks]
      summary: Show the lock's holder and waiters (name in base64url)
      operationId: getLock64
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: The queue
          content:
            application/json: {schema: {$ref: '#/components/schemas/Queue'}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      tags: [locks]
      summary: Acquire, wait for or renew a lock (name in base64url)
      operationId: takeLock64
      parameters:
        - {$ref: '#/components/parameters/wait'}
        - {$ref: '#/components/parameters/queue'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [owner], additionalProperties: false, properties: {owner: {type: string}, id: {$ref: '#/components/schemas/AcquisitionId'}, ttl: {$ref: '#/components/schemas/Duration'}, lease: {type: string}}}}
      responses:
        "200":
          description: Renewed
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        "201":
          description: Acquired
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        "202":
          description: Queued
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [locks]
      summary: Release a lock, or leave its queue (name in base64url)
      operationId: releaseLock64
      parameters:
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
      responses:
        "200":
          description: The current holder
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/locks64/{name}/watch:
    parameters:
      - {$ref: '#/components/parameters/name64'}
    get:
      tags: [watching]
      summary: Watch a lock's queue (name in base64url)
      operationId: watchLock64
      parameters:
        - {$ref: '#/components/parameters/require-leader'}
        - {$ref: '#/components/parameters/progress'}
      responses:
        "200":
          description: A stream
          content:
            text/event-stream: {schema: {type: string}}
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/elections64/{name}:
    parameters:
      - {$ref: '#/components/parameters/name64'}
    get:
      tags: [locks]
      summary: Show the election's leader and waiting candidates (name in base64url)
      operationId: getElection64
      parameters:
        - {$ref: '#/components/parameters/limit'}
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: The queue
          content:
            application/json: {schema: {$ref: '#/components/schemas/Queue'}}
        default: {$ref: '#/components/responses/Problem'}
    put:
      tags: [locks]
      summary: Campaign in an election, or renew leadership (name in base64url)
      operationId: takeElection64
      parameters:
        - {$ref: '#/components/parameters/wait'}
        - {$ref: '#/components/parameters/queue'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
      requestBody:
        required: true
        content:
          application/json: {schema: {type: object, required: [candidate], additionalProperties: false, properties: {candidate: {type: string}, id: {$ref: '#/components/schemas/AcquisitionId'}, ttl: {$ref: '#/components/schemas/Duration'}, lease: {type: string}}}}
      responses:
        "200":
          description: Renewed
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        "201":
          description: Acquired
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        "202":
          description: Queued
          content:
            application/json: {schema: {$ref: '#/components/schemas/Holder'}}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [locks]
      summary: Resign, or leave the election's queue (name in base64url)
      operationId: releaseElection64
      parameters:
        - {$ref: '#/components/parameters/If-Match'}
        - {$ref: '#/components/parameters/Idempotency-Key'}
      responses:
        "200":
          description: The current holder
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/elections64/{name}/watch:
    parameters:
      - {$ref: '#/components/parameters/name64'}
    get:
      tags: [watching]
      summary: Watch an election's queue (name in base64url)
      operationId: watchElection64
      parameters:
        - {$ref: '#/components/parameters/require-leader'}
        - {$ref: '#/components/parameters/progress'}
      responses:
        "200":
          description: A stream
          content:
            text/event-stream: {schema: {type: string}}
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/watch:
    get:
      tags: [watching]
      summary: Watch the changes to a key or range, in order
      description: >-
        A change event has the optional fields author and time of a History's items, next to its revision. The first id
        is the revision after which the stream starts. Last-Event-ID overrides from-revision and initial. A node waits
        until it has that revision, and returns 400 if the cluster has not reached it. A client that resumes before the
        last part of a large revision gets all parts again. A compaction does not end a stream that has caught up. The
        reason of a goodbye is shutdown, removed, damaged, out-of-service, leader-lost or revoked. With watches, each
        watch begins with connected, or gets refused with an error. progress, require-leader and the read options then
        belong to the request itself.
      operationId: watch
      parameters:
        - {$ref: '#/components/parameters/key-q'}
        - {$ref: '#/components/parameters/key64-q'}
        - {$ref: '#/components/parameters/prefix'}
        - {$ref: '#/components/parameters/prefix64'}
        - {$ref: '#/components/parameters/start'}
        - {$ref: '#/components/parameters/start64'}
        - {$ref: '#/components/parameters/end'}
        - {$ref: '#/components/parameters/end64'}
        - {$ref: '#/components/parameters/from-revision'}
        - {$ref: '#/components/parameters/Last-Event-ID'}
        - {$ref: '#/components/parameters/initial'}
        - {$ref: '#/components/parameters/prev'}
        - {$ref: '#/components/parameters/events'}
        - name: watches
          in: query
          description: >-
            Instead of the parameters above, up to 64 targets such as /v1/watch?prefix=a/ or /v1/locks/a/watch,
            separated by spaces. Each event has the position of its target in the field watch.
          schema: {type: string}
        - {$ref: '#/components/parameters/require-leader'}
        - {$ref: '#/components/parameters/progress'}
        - {$ref: '#/components/parameters/consistency-of-stream'}
        - {$ref: '#/components/parameters/max-staleness'}
        - {$ref: '#/components/parameters/max-lag'}
        - {$ref: '#/components/parameters/min-revision'}
        - {$ref: '#/components/parameters/timeout'}
      responses:
        "200":
          description: A stream
          content:
            text/event-stream: {schema: {type: string}}
            application/x-ndjson: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/cluster:
    get:
      tags: [cluster]
      summary: Show the cluster's status, from the leader if it is reachable
      description: >-
        If the leader does not answer in 2 s, the node returns its own view. `source` shows whose view it is.
      operationId: getCluster
      responses:
        "200":
          description: Leader, epoch, commit index, and each member with its lag
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Cluster'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/status:
    get:
      tags: [cluster]
      summary: Show what each member reports about itself
      description: >-
        The node queries all members in parallel and needs no leader. A member that does not answer in 1 s is
        unreachable. The request can be polled: callers share each answer for 200 ms, and wait only 200 ms for a member
        that was asked in the last 3 s. If that member is slower, its previous answer is used. A link between voters is
        broken if either gets no direct answers within an election timeout. After two failures within 30 s, it must work
        for 10 s. The failure tolerance counts it after about four election timeouts, and at least 3 s. safe-to-stop and
        a change of the voters count it after about one.
      operationId: getClusterStatus
      responses:
        "200":
          description: The leader or why there is none, each member's report, and the alarms with their remedies
          content:
            application/json: {schema: {$ref: '#/components/schemas/ClusterStatus'}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/elections:
    get:
      tags: [cluster]
      summary: List the elections of the cluster's leader, and those that were prevented
      description: >-
        Each member keeps its last elections and its last 64 different answers to candidates, in memory only. An
        election is therefore missing or incomplete if the members that saw it have restarted or do not answer. Times
        are converted to the clock of the node that answers.
      operationId: getClusterElections
      parameters:
        - {name: limit, in: query, description: Maximum number of items, schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
      responses:
        "200":
          description: The elections that the reachable members remember, newest first
          content:
            application/json: {schema: {$ref: '#/components/schemas/ClusterElections'}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/members:
    get:
      tags: [cluster]
      summary: List members
      operationId: getMembers
      responses:
        "200":
          description: The current configuration and its members
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Cluster'}
        default: {$ref: '#/components/responses/Problem'}
    post:
      tags: [cluster]
      summary: Add a member, as an observer that is promoted when it has caught up
      operationId: addMember
      parameters:
        - {$ref: '#/components/parameters/dryRun'}
        - {$ref: '#/components/parameters/force'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id, address]
              additionalProperties: false
              properties:
                id: {$ref: '#/components/schemas/NodeId'}
                address: {type: string, description: 'host:port where other members reach its peer port'}
                url: {type: string, description: Base URL of its HTTP API}
                directoryId: {type: string, format: uuid}
                promote: {type: string, enum: [auto, manual], default: auto}
      responses:
        "200": {$ref: '#/components/responses/Changed'}
        "201": {$ref: '#/components/responses/Changed'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/members/{id}:
    parameters:
      - {$ref: '#/components/parameters/memberId'}
    get:
      tags: [cluster]
      summary: Read a member
      operationId: getMember
      responses:
        "200":
          description: The member
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Member'}
        default: {$ref: '#/components/responses/Problem'}
    patch:
      tags: [cluster]
      summary: Change a member's address, URL or promotion
      operationId: updateMember
      parameters:
        - {$ref: '#/components/parameters/dryRun'}
        - {$ref: '#/components/parameters/force'}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                address: {type: string}
                url: {type: string}
                promote: {type: string, enum: [auto, manual]}
      responses:
        "200": {$ref: '#/components/responses/Changed'}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [cluster]
      summary: Remove a member; a leader transfers leadership first
      description: >-
        The last voter cannot be removed.
      operationId: removeMember
      parameters:
        - {$ref: '#/components/parameters/dryRun'}
        - {$ref: '#/components/parameters/force'}
      responses:
        "200": {$ref: '#/components/responses/Changed'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/members/{id}/promote:
    parameters:
      - {$ref: '#/components/parameters/memberId'}
    post:
      tags: [cluster]
      summary: Make an observer a voter
      operationId: promoteMember
      parameters:
        - {$ref: '#/components/parameters/dryRun'}
        - {$ref: '#/components/parameters/force'}
      responses:
        "200": {$ref: '#/components/responses/Changed'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/members/{id}/demote:
    parameters:
      - {$ref: '#/components/parameters/memberId'}
    post:
      tags: [cluster]
      summary: Make a voter an observer
      description: >-
        The observer is not promoted automatically.
      operationId: demoteMember
      parameters:
        - {$ref: '#/components/parameters/dryRun'}
        - {$ref: '#/components/parameters/force'}
      responses:
        "200": {$ref: '#/components/responses/Changed'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/members/{id}/replace:
    parameters:
      - {$ref: '#/components/parameters/memberId'}
    post:
      tags: [cluster]
      summary: Replace a member's lost data directory with its new one
      description: >-
        The member must be disconnected. It rejoins as an observer.
      operationId: replaceMember
      parameters:
        - {$ref: '#/components/parameters/dryRun'}
        - {$ref: '#/components/parameters/force'}
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                directoryId: {type: string, format: uuid}
                address: {type: string}
                url: {type: string}
      responses:
        "200": {$ref: '#/components/responses/Changed'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/members/{id}/safe-to-stop:
    parameters:
      - {$ref: '#/components/parameters/memberId'}
    get:
      tags: [cluster]
      summary: Check whether a member can be stopped safely
      operationId: isSafeToStop
      parameters:
        - {name: on-fail, in: query, description: Status to return if the member is not safe to stop, schema: {type: integer, enum: [200]}}
      responses:
        "200":
          description: Whether the member can be stopped, and why
          content:
            application/json:
              schema: {type: object}
        "409": {$ref: '#/components/responses/Problem'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/cluster/leader:
    post:
      tags: [cluster]
      summary: Transfer leadership to the given voter, or to the most suitable one
      operationId: transferLeadership
      parameters:
        - {$ref: '#/components/parameters/dryRun'}
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                to: {$ref: '#/components/schemas/NodeId'}
      responses:
        "200": {$ref: '#/components/responses/Changed'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/snapshot:
    get:
      tags: [operations]
      summary: Download a consistent snapshot
      description: >-
        The node reads the whole state for Repr-Digest before it responds. With the header Want-Repr-Digest: sha-256=0,
        it responds at once without Repr-Digest. The last 32 bytes of a snapshot are the SHA-256 of the rest.
      operationId: getSnapshot
      parameters:
        - {$ref: '#/components/parameters/consistency'}
      responses:
        "200":
          description: The snapshot
          headers:
            Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
            Repr-Digest: {description: SHA-256 of the file (RFC 9530), schema: {type: string}}
            Content-Disposition: {description: A file name, schema: {type: string}}
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/snapshot/verify:
    post:
      tags: [operations]
      summary: Verify a snapshot without storing it
      operationId: verifySnapshot
      requestBody:
        required: true
        content:
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        "200":
          description: The snapshot is valid; the response summarizes its contents
          content:
            application/json:
              schema: {type: object}
        default: {$ref: '#/components/responses/Problem'}
  /v1/backups:
    post:
      tags: [operations]
      summary: Back up to the destination of the scheduled backups now
      description: >-
        The leader makes a backup with every write that was acknowledged before the request. The response comes when the
        backup is verified. The backup continues if the client disconnects. It needs only the right `backup`.
      operationId: backUpNow
      responses:
        "200":
          description: The verified backup
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StoredBackup'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/alarms:
    get:
      tags: [operations]
      summary: List the alarms of all members
      description: >-
        The node queries all members in parallel and needs no leader. Members that do not respond are listed in
        `silent`. It waits for them for 2 s.
      operationId: getAlarms
      responses:
        "200":
          description: The alarms, if any
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Alarms'}
        default: {$ref: '#/components/responses/Problem'}
    delete:
      tags: [operations]
      summary: Clear alarms whose cause has ended
      description: Alarms whose cause persists stay active. Safe to repeat.
      operationId: disarmAlarms
      responses:
        "200":
          description: The cleared and the remaining alarms
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Alarms'}
        default: {$ref: '#/components/responses/Problem'}
  /v1/alarms/confirm-empty:
    post:
      tags: [operations]
      summary: Confirm that the cluster is meant to start empty
      description: Ends the alarm `STARTED_EMPTY` permanently on all nodes, which then serve clients. Safe to repeat.
      operationId: confirmEmptyStart
      responses:
        "200":
          description: The field `confirmed`, which is true
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /:
    options:
      tags: [operations]
      summary: Check readiness like `/readyz`; this is HAProxy's default health check
      operationId: checkRoot
      security: []
      responses:
        "200": {description: Ready}
        "503": {description: Not ready}
  /v1/certificates:
    get:
      tags: [operations]
      summary: Show the TLS certificates and CAs that this node has loaded
      operationId: getLoadedCertificates
      responses:
        "200":
          description: >-
            The ID in `node`, and `http` and `peer` for the ports that use TLS. Each has the node's `certificate` and
            a list of `trusted` CAs, with `sha256` (of the DER encoding), `subject`, `issuer` and `notAfter`
          content:
            application/json: {schema: {type: object}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/version:
    get:
      tags: [operations]
      summary: Show this node's version
      operationId: getVersion
      responses:
        "200":
          description: The version
          content:
            application/json:
              schema:
                description: >-
                  Contains the Canvass version in `version` and the JVM version in `java`. Under the Helm chart,
                  `podRevision` identifies the pod's template
                type: object
                # A map, because a property named java would hide the java package in generated code.
                additionalProperties: true
                examples: [{version: 0.1.0, java: 25.0.3+9-LTS}]
        default: {$ref: '#/components/responses/Problem'}
  /problems:
    get:
      tags: [operations]
      summary: List all error types
      operationId: getProblems
      security: []
      responses:
        "200":
          description: One line per type
          content:
            text/plain: {schema: {type: string}}
        default: {$ref: '#/components/responses/Problem'}
  /problems/{name}:
    get:
      tags: [operations]
      summary: Explain an error type
      operationId: getProblem
      security: []
      parameters:
        - {name: name, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: A page
          content:
            text/plain: {schema: {type: string}}
        default: {$ref: '#/components/responses/Problem'}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: 'Send `Authorization: Bearer cvt_…`, or `Kv-Token: cvt_…` if a proxy needs that header. Create tokens with POST /v1/auth/tokens'
    certificate:
      type: mutualTLS
      description: A client certificate that names a principal
  parameters:
    memberId:
      name: id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/NodeId'}
    dryRun:
      name: dry-run
      in: query
      description: Report the result without changing anything
      schema: {type: boolean, default: false}
    force:
      name: force
      in: query
      description: Skip the safety checks
      schema: {type: boolean, default: false}
    consistency:
      name: consistency
      in: query
      description: How fresh the read must be
      schema: {type: string, enum: [linearizable, lease, local], default: linearizable}
    key:
      name: key
      in: path
      required: true
      description: >-
        1 to 1024 bytes of UTF-8. Slashes are allowed. Control characters, '\', empty segments and dot segments are not.
        Use /v1/kv64 for a key that begins or ends with a slash
      schema: {type: string}
    key64:
      name: key
      in: path
      required: true
      description: Any 1 to 1024 bytes, as base64url
      schema: {type: string}
    name:
      name: name
      in: path
      required: true
      description: Follows the same rules as a key. The name of a lock or election must not end in /watch
      schema: {type: string}
    name64:
      name: name
      in: path
      required: true
      description: Any 1 to 1024 bytes, as base64url
      schema: {type: string}
    leaseId:
      name: id
      in: path
      required: true
      schema: {type: string, pattern: '^[0-9a-f]{1,16}$'}
    format:
      name: format
      in: query
      description: Return the entry as JSON instead of the raw value
      schema: {type: string, enum: [json]}
    history:
      name: history
      in: query
      description: Return the key's retained versions, newest first
      schema: {type: boolean, default: false}
    limit:
      name: limit
      in: query
      description: Maximum number of items
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    before:
      name: before
      in: query
      description: Only versions below this revision
      schema: {type: integer, format: int64, minimum: 1}
    wait:
      name: wait
      in: query
      description: >-
        Maximum time to wait for a change or a lock. A long poll also needs If-None-Match. A wait ends without a
        response if the client shuts down its sending side
      schema: {$ref: '#/components/schemas/Duration'}
    queue:
      name: queue
      in: query
      description: >-
        Takes a place in the queue if the lock is held, and returns at once. The place lasts as long as its lease. Such a
        request is applied at most once for each Idempotency-Key
      schema: {type: boolean}
    consistency-of-stream:
      name: consistency
      in: query
      description: How fresh this node must be when the stream begins
      schema: {type: string, enum: [linearizable, lease, local], default: local}
    max-staleness:
      name: max-staleness
      in: query
      description: For local reads, the maximum time since the node heard from the leader
      schema: {$ref: '#/components/schemas/Duration'}
    max-lag:
      name: max-lag
      in: query
      description: For local reads, the maximum number of missing log entries
      schema: {type: integer, format: int64, minimum: 0}
    min-revision:
      name: min-revision
      in: query
      description: Wait until the store has reached this revision
      schema: {type: integer, format: int64, minimum: 1}
    revision:
      name: revision
      in: query
      description: Read at this revision
      schema: {type: integer, format: int64, minimum: 1}
    timeout:
      name: timeout
      in: query
      description: Timeout for the read, up to kv.request.timeout
      schema: {$ref: '#/components/schemas/Duration'}
    prev:
      name: prev
      in: query
      description: Include the previous entry
      schema: {type: boolean, default: false}
    ttl:
      name: ttl
      in: query
      description: Delete the key after this time
      schema: {$ref: '#/components/schemas/Duration'}
    ttl-of-counter:
      name: ttl
      in: query
      description: If this request creates the counter, delete it after this time. An existing counter keeps its TTL
      schema: {$ref: '#/components/schemas/Duration'}
    lease:
      name: lease
      in: query
      description: Attach the key to this lease
      schema: {type: string}
    prefix:
      name: prefix
      in: query
      description: Key prefix
      schema: {type: string}
    prefix64:
      name: prefix64
      in: query
      description: Key prefix, as base64url
      schema: {type: string}
    start:
      name: start
      in: query
      description: Start of the range, inclusive
      schema: {type: string}
    start64:
      name: start64
      in: query
      description: Start of the range, inclusive, as base64url
      schema: {type: string}
    end:
      name: end
      in: query
      description: End of the range, exclusive
      schema: {type: string}
    end64:
      name: end64
      in: query
      description: End of the range, exclusive, as base64url
      schema: {type: string}
    max-bytes:
      name: max-bytes
      in: query
      description: Maximum size of the keys and values in a page, in bytes
      schema: {type: integer, minimum: 1}
    cursor:
      name: cursor
      in: query
      description: Continue after the previous page
      schema: {type: string}
    reverse:
      name: reverse
      in: query
      description: Return keys in descending order
      schema: {type: boolean, default: false}
    keys-only:
      name: keys-only
      in: query
      description: Omit the values
      schema: {type: boolean, default: false}
    count-only:
      name: count-only
      in: query
      description: Return only the number of keys
      schema: {type: boolean, default: false}
    separator:
      name: separator
      in: query
      description: Group keys into folders at the first separator after the prefix
      schema: {type: string}
    all:
      name: all
      in: query
      description: Delete every key in the store
      schema: {type: boolean, default: false}
    partial:
      name: partial
      in: query
      description: If the range is too large for one request, delete part of it instead of failing
      schema: {type: boolean, default: false}
    on-fail:
      name: on-fail
      in: query
      description: Status to return if a comparison fails
      schema: {type: integer, enum: [412]}
    add:
      name: add
      in: query
      description: Amount to add; may be negative
      schema: {type: integer, format: int64}
    min:
      name: min
      in: query
      description: Fail if the result would be below this value
      schema: {type: integer, format: int64}
    max:
      name: max
      in: query
      description: Fail if the result would be above this value
      schema: {type: integer, format: int64}
    keys:
      name: keys
      in: query
      description: Show the keys that are attached
      schema: {type: boolean, default: false}
    key-q:
      name: key
      in: query
      description: Watch only this key
      schema: {type: string}
    key64-q:
      name: key64
      in: query
      description: Watch only this key, given as base64url
      schema: {type: string}
    from-revision:
      name: from-revision
      in: query
      description: First revision to send
      schema: {type: integer, format: int64, minimum: 1}
    initial:
      name: initial
      in: query
      description: Send the existing keys first
      schema: {type: boolean, default: false}
    events:
      name: events
      in: query
      description: Comma-separated event types (put, delete)
      schema: {type: string}
    progress:
      name: progress
      in: query
      description: Interval between progress events, from 1s to 60s. The default is kv.watch.progress-interval (15s)
      schema: {$ref: '#/components/schemas/Duration'}
    require-leader:
      name: require-leader
      in: query
      description: End the stream when no leader is known
      schema: {type: boolean, default: false}
    If-Match:
      name: If-Match
      in: header
      description: >-
        The key must have one of these ETags; * means that it must exist. A compressing proxy may change an ETag to
        W/"17" or "17-gzip". These forms never match, so send "17"
      schema: {type: string}
    If-None-Match:
      name: If-None-Match
      in: header
      description: The key must have none of these ETags; * means that it must not exist
      schema: {type: string}
    Idempotency-Key:
      name: Idempotency-Key
      in: header
      description: >-
        For at least 10 minutes, a retry with the same key returns the first result and is not applied again. To have
        later copies refused, also send the header Idempotency-Since with the Kv-Time of an earlier response.
        Idempotency-Since: 0 returns 428 with Kv-Time. Batches and imports do not accept Idempotency-Since. Quotes
        around the key are optional. A retry must describe the same operation, and returns 409 while the first attempt
        is in flight on the same node. Even a first response can have Idempotency-Replayed, because a follower repeats a
        write whose outcome it cannot learn. Keys belong to the principal's name. Locks, elections and renewals ignore
        the header, because a stored result would confirm a renewal without renewing. Other requests that write no keys
        or leases return 400 if they have it. Of the results above 512 bytes, the newest 64 MiB are stored in full, and
        older ones are rebuilt from history. If that is compacted, or the transaction had more than about 20 operations,
        the retry returns 410 with the revision of the first attempt
      schema: {type: string}
    Prefer:
      name: Prefer
      in: header
      description: >-
        return=minimal (RFC 7240), or wait=30. prev=true overrides return=minimal. A wait above the limit is shortened
      schema: {type: string}
    Kv-Routing:
      name: Kv-Routing
      in: header
      description: >-
        How a follower handles a write: forward (the default), redirect (307) or local (421). A forwarded write waits
        for the next leader, and is applied once. Its outcome is unknown only after kv.request.timeout, or if the
        follower receives a snapshot. curl drops the token on a redirect, except with --location-trusted
      schema: {type: string}
    Last-Event-ID:
      name: Last-Event-ID
      in: header
      description: Resume after this event
      schema: {type: string}
  headers:
    Kv-Revision:
      description: The revision of the key's last write, or the revision that the response reflects
      schema: {type: integer, format: int64}
  responses:
    Problem:
      description: Refused or failed
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    # For operations that do not return JSON. If a JSON type were listed, generated clients would accept only that type.
    Failure:
      description: Refused or failed; a Problem as application/problem+json
    Changed:
      description: >-
        The change that was made, or that a dry run would make, with the member and the log `index`. A change waits up
        to kv.request.timeout for an election or a transfer to finish
      content:
        application/json:
          schema: {type: object}
  # Responses allow additional members, so that strict clients accept the members that later releases add.
  schemas:
    Alarm:
      type: object
      additionalProperties: true
      required: [node, code, detail, remembered]
      properties:
        node: {$ref: '#/components/schemas/NodeId'}
        code: {type: string, examples: [DISK_LOW]}
        detail: {type: string}
        remembered: {type: boolean, description: True if the cause has ended and the alarm only waits to be cleared}
    Alarms:
      type: object
      additionalProperties: true
      required: [alarms, silent]
      properties:
        disarmed: {type: array, items: {$ref: '#/components/schemas/Alarm'}, description: The alarms that DELETE cleared}
        alarms: {type: array, items: {$ref: '#/components/schemas/Alarm'}}
        silent:
          type: array
          description: Members that did not answer, whose alarms are not known
          items:
            type: object
            additionalProperties: true
            required: [node, detail]
            properties:
              node: {$ref: '#/components/schemas/NodeId'}
              detail: {type: string}
    Duration:
      type: string
      pattern: '^[0-9]{1,9}(ms|s|m|h|d)$'
      examples: [30s]
    Entry:
      type: object
      additionalProperties: true
      required: [revision, createRevision, version]
      properties:
        key: {type: string}
        key64: {type: string, contentEncoding: base64url}
        value: {type: string}
        value64: {type: string, contentEncoding: base64}
        size: {type: integer, format: int64, description: 'The length of the value, with sizes=true'}
        revision: {type: integer, format: int64}
        createRevision: {type: integer, format: int64}
        version: {type: integer, format: int64}
        lease: {oneOf: [{type: string}, {type: 'null'}]}
    Receipt:
      type: object
      additionalProperties: true
      required: [revision, createRevision, version]
      properties:
        key: {type: string}
        key64: {type: string, contentEncoding: base64url}
        revision: {type: integer, format: int64}
        createRevision: {type: integer, format: int64}
        version: {type: integer, format: int64}
        lease: {oneOf: [{type: string}, {type: 'null'}]}
        prev:
          oneOf: [{$ref: '#/components/schemas/Entry'}, {type: 'null'}]
    Deleted:
      type: object
      additionalProperties: true
      required: [deleted, revision]
      properties:
        deleted: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        more: {type: boolean}
        prev:
          oneOf: [{$ref: '#/components/schemas/Entry'}, {type: 'null'}]
    History:
      type: object
      additionalProperties: true
      required: [revision, compactRevision, items, more]
      properties:
        revision: {type: integer, format: int64}
        compactRevision: {type: integer, format: int64}
        items:
          type: array
          description: >-
            An Entry without its key, or a revision with deleted=true. Each may have the author and time of a Change
          items: {type: object}
        more: {type: boolean}
    Changes:
      type: object
      additionalProperties: true
      required: [revision, compactRevision, items, more]
      properties:
        revision: {type: integer, format: int64}
        compactRevision: {type: integer, format: int64}
        items: {type: array, items: {$ref: '#/components/schemas/Change'}}
        more: {type: boolean, description: 'Earlier changes may be missing, because the list or the search reached its limit'}
    Change:
      type: object
      additionalProperties: true
      required: [type, revision]
      properties:
        type: {type: string, description: put or delete}
        key: {type: string}
        key64: {type: string, contentEncoding: base64url}
        revision: {type: integer, format: int64}
        version: {type: integer, format: int64, description: 'Only for a put, and 1 if it created the key'}
        author:
          type: string
          description: >-
            The principal's name, file:admin, or for a JWT the issuer's name, a slash and the caller's name. Absent
            without authentication, and for an expiry
        time:
          type: string
          description: >-
            By the clock of the node that received the write, in UTC. Absent if the version was stored without one
          examples: ['2030-01-31T09:30:00.000Z']
    Usage:
      type: object
      additionalProperties: true
      required: [revision, keys, bytes, folders, more, partial]
      properties:
        revision: {type: integer, format: int64}
        keys: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        folders: {type: array, items: {$ref: '#/components/schemas/FolderUsage'}}
        more: {type: boolean, description: The limit left smaller folders out}
        partial: {type: boolean, description: 'The search reached a limit, so small folders may be missing'}
    FolderUsage:
      type: object
      additionalProperties: true
      required: [keys, bytes]
      properties:
        folder: {type: string}
        folder64: {type: string, contentEncoding: base64url}
        keys: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
    Page:
      type: object
      additionalProperties: true
      required: [revision, count, more]
      properties:
        revision: {type: integer, format: int64}
        items: {type: array, items: {$ref: '#/components/schemas/Entry'}}
        folders: {type: array, items: {type: string}}
        count: {type: integer, format: int64}
        more: {type: boolean}
        next: {type: string}
    Txn:
      type: object
      additionalProperties: false
      properties:
        if: {type: array, items: {$ref: '#/components/schemas/Compare'}}
        then: {type: array, items: {$ref: '#/components/schemas/Operation'}}
        else: {type: array, items: {$ref: '#/components/schemas/Operation'}}
    Compare:
      type: object
      description: >-
        Tests whether a key exists, or compares its revision, createRevision, version, value or lease using eq, ne, gt,
        gte, lt or lte. With prefix, start, end or all in place of key, it must hold for every key of the range. An
        empty range compares like a missing key. For a missing key, the numbers count as 0, and every comparison of the
        value is false except ne. value64 compares a binary value
      examples: [{key: a, revision: {eq: 17}}, {key: b, exists: false}, {key: c, value: {eq: x}}, {prefix: jobs/, revision: {lte: 17}}]
    Operation:
      type: object
      description: >-
        One of put, delete, get and, in a transaction, range. A range has prefix, start, end or all, and optionally
        limit, reverse, keysOnly, countOnly and sortBy (key, revision, createRevision, version or value). Its result has
        items, count and more. In a transaction, a delete of a range with prev returns the deleted entries in prevItems.
        Sorting comes before the limit, and ties are in the order of their keys. With countOnly, the result has only the
        count of the whole range
      minProperties: 1
      maxProperties: 1
      examples: [{put: {key: a, value: '1'}}, {delete: {prefix: tmp/}}, {get: {key: b}}, {range: {prefix: jobs/, limit: 1}}]
    TxnDone:
      type: object
      additionalProperties: true
      required: [succeeded, revision, results]
      properties:
        succeeded: {type: boolean}
        revision: {type: integer, format: int64}
        results: {type: array, items: {type: object}}
    Counter:
      type: object
      additionalProperties: true
      required: [value]
      properties:
        value: {type: integer, format: int64}
        revision: {type: integer, format: int64}
    Lease:
      type: object
      description: >-
        The ID is hexadecimal, and may be padded with zeros to 16 digits. expiresInMs is a lower bound. It is null if
        the leader is new or does not answer within a second, and for a local read on a follower. The ttl of a key
        creates an anonymous lease, which ends with its last key. While a lease is deleted in steps, it is ending, and
        cannot be used. The owner is a principal's name, usually with @ and a number that tells it from an earlier one.
        For a JWT, it is the issuer and a hash of the subject
      additionalProperties: true
      required: [id, ttl]
      properties:
        id: {type: string}
        ttl: {$ref: '#/components/schemas/Duration'}
        expiresInMs: {oneOf: [{type: integer, format: int64}, {type: 'null'}]}
        attached: {type: integer}
        anonymous: {type: boolean}
        ending: {type: boolean}
        owner: {type: string, description: Empty if no principal created the lease}
    AcquisitionId:
      type: string
      pattern: '^[A-Za-z0-9_-]{1,64}$'
      description: Tells apart acquisitions with the same owner or candidate. A request renews only if its id is the same too
    Holder:
      type: object
      additionalProperties: true
      required: [token, lease]
      properties:
        name: {type: string}
        name64: {type: string, contentEncoding: base64url}
        id: {$ref: '#/components/schemas/AcquisitionId'}
        token: {type: integer, format: int64, description: 'The fencing token. Each new holder gets a higher one'}
        lease: {type: string}
        expiresInMs: {oneOf: [{type: integer, format: int64}, {type: 'null'}]}
    Queue:
      type: object
      additionalProperties: true
      properties:
        name: {type: string}
        name64: {type: string, contentEncoding: base64url}
        waiters: {type: integer}
    QueuePage:
      type: object
      additionalProperties: true
      required: [revision, items, count, more]
      properties:
        revision: {type: integer, format: int64}
        items: {type: array, items: {$ref: '#/components/schemas/Queue'}}
        count: {type: integer, format: int64}
        more: {type: boolean}
        next: {type: string}
    ClusterStatus:
      type: object
      description: >-
        quorum says how many voters are needed and reachable. members includes the answering node, even if it has not
        joined or was removed
      additionalProperties: true
      required: [node, time, epoch, failureTolerance, members, alarms]
      properties:
        node: {$ref: '#/components/schemas/NodeId'}
        time: {type: string, format: date-time}
        leader: {oneOf: [{type: string}, {type: 'null'}]}
        noLeader: {type: string, description: Why there is no leader}
        epoch: {type: integer, format: int64}
        failureTolerance: {type: integer, description: How many more voters may fail; negative without a healthy majority}
        writesRejected: {type: string, description: Why the leader rejects writes that need space}
        members: {type: array, items: {$ref: '#/components/schemas/MemberStatus'}}
        alarms: {type: array, items: {$ref: '#/components/schemas/Alarm'}, description: Each also has a remedy and a runbook}
        backup:
          type: object
          description: Absent if no backups are scheduled
          required: [destination, schedule, encrypted, running]
          properties:
            destination: {type: string}
            schedule: {type: string}
            encrypted: {type: boolean}
            running: {type: boolean}
            nextAt: {type: string, format: date-time}
            failure: {type: string}
            last:
              type: object
              description: The last verified backup
              required: [name, time, revision, bytes, node]
              properties:
                name: {type: string}
                time: {type: string, format: date-time}
                revision: {type: integer, format: int64}
                bytes: {type: integer, format: int64}
                node: {type: string}
    StoredBackup:
      type: object
      required: [name, time, revision, bytes, node]
      properties:
        name: {type: string}
        time: {type: string, format: date-time}
        revision: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        node: {type: string}
    MemberStatus:
      type: object
      description: >-
        Without the leader's report, lag is compared with the longest reported log. A reporting member has its own view
        of role, epoch, and leader or noLeader. It also has the report's ageMs, startedAt, notReady with a reason,
        lastIndex, commitIndex, appliedIndex and revision. disk describes its fullest disk. A silent link is open, but
        broken or unanswered. requests counts the requests for keys, leases and locks on both client ports: for a rate,
        divide the growth of total by that of atMs. Its latency is a cumulative histogram, which includes long polls but
        no streams, batches or locks
      additionalProperties: true
      required: [id, voter, state]
      properties:
        id: {$ref: '#/components/schemas/NodeId'}
        voter: {type: boolean}
        state: {type: string, examples: [reporting, unreachable]}
        detail: {type: string, description: Why there is no report}
        reachedByLeader: {type: boolean, description: Whether the leader reaches this unreachable member}
        fault: {type: string, description: Why this voter does not count towards the failure tolerance}
        slow: {type: string, description: 'For how long this leader has been slow, and why it stays'}
        lag: {type: integer, format: int64}
        role: {type: string, examples: [LEADER, FOLLOWER, PROSPECTIVE]}
        epoch: {type: integer, format: int64}
        version: {type: string}
        disk: {type: object, description: 'freeBytes, totalBytes, reserveBytes, usedBytes and low'}
        links: {type: array, items: {type: object}, description: 'For each peer: to, state (up, silent or down), sinceMs, and relay if it is reached through a detour'}
        requests: {type: object, description: 'Counters since the member started: atMs, total, failed and latency'}
    ClusterElections:
      type: object
      additionalProperties: true
      required: [items, more, silent]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ClusterElection'}}
        more: {type: boolean}
        silent: {type: array, items: {type: object}, description: Members whose records are missing}
        recordsSince:
          type: string
          format: date-time
          description: The start of the oldest record. Earlier elections are not known
    ClusterElection:
      type: object
      description: >-
        An election is a time without a leader. leaderlessMs runs from the last contact with formerLeader until a leader
        was known, as the member seenBy saw it. If epoch equals formerEpoch, the leader returned after more than an
        election timeout without a majority. A prevented item is a series of failed pre-votes while the records show
        that one leader served, with its candidate, the count of its rounds, and the voters' refusals. A series
        ends when its candidate has heard the leader for 3 s, or has not asked for 30 s. rounds has the
        first and last rounds, and omittedRounds counts the others. Equal rounds in a row are one entry with a count. A
        phase is PRE_VOTE or VOTE. An answer is granted, refused with a reason, silent, or late if the round was already
        decided. A round whose source is voters was rebuilt from their records
      additionalProperties: true
      required: [id, kind, startedAt, over, epoch, rounds]
      properties:
        id: {type: string}
        kind: {type: string, examples: [election, prevented]}
        startedAt: {type: string, format: date-time}
        endedAt: {type: string, format: date-time}
        over: {type: boolean}
        epoch: {type: integer, format: int64}
        leader: {type: string, description: 'The winner, or the leader that stayed'}
        cause: {type: string, examples: [LEADER_GONE]}
        reason: {type: string}
        leaderlessMs: {type: integer, format: int64}
        formerLeader:
          type: string
          description: >-
            The previous leader. In a prevented item, it is the leader that the candidate lost, or the candidate itself
            if the candidate led
        unconfirmed: {type: boolean, description: Other members may have had a leader in that time}
        startUnknown:
          type: boolean
          description: >-
            No member remembers the loss of the previous leader. The outage may have begun before startedAt, and
            leaderlessMs is absent
        candidate: {type: string, description: The node whose pre-votes failed}
        rounds: {type: array, items: {type: object}, description: 'Each with candidate, phase, epoch, outcome, count and answers'}
    NodeId:
      type: string
      pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$'
    Problem:
      type: object
      description: >-
        retryable says whether the same request is safe to send again and may succeed. property and limit have the name
        of an exceeded setting or budget, and its value
      additionalProperties: true
      required: [type, title, status, detail, retryable, node, epoch, requestId]
      properties:
        type: {type: string, format: uri-reference}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        instance: {type: string, format: uri-reference}
        outcome: {type: string, enum: [not-applied, unknown]}
        retryable: {type: boolean}
        leader:
          oneOf: [{$ref: '#/components/schemas/Leader'}, {type: 'null'}]
        epoch: {type: integer, format: int64}
        node: {type: string}
        requestId: {type: string}
        maxWaitMs: {type: integer, format: int64, description: "The node's limit, if it has refused the parameter wait"}
    Leader:
      type: object
      additionalProperties: true
      properties:
        id: {type: string}
        url: {type: string}
    Cluster:
      type: object
      additionalProperties: true
      properties:
        configuration:
          type: object
          additionalProperties: true
          properties:
            index: {type: integer, format: int64}
            committed: {type: boolean}
            format: {type: integer}
        members:
          type: array
          items: {$ref: '#/components/schemas/Member'}
    Member:
      type: object
      additionalProperties: true
      required: [id, role, voter]
      properties:
        id: {$ref: '#/components/schemas/NodeId'}
        role: {type: string, enum: [LEADER, FOLLOWER, OBSERVER]}
        voter: {type: boolean}
        promote: {type: string, enum: [auto, manual]}
        address: {type: string}
        url: {oneOf: [{type: string}, {type: 'null'}]}
        directoryId: {oneOf: [{type: string, format: uuid}, {type: 'null'}]}
        connected: {type: boolean}
        lastContactMs: {type: integer, format: int64}
        stableSinceMs: {type: integer, format: int64}
        matchIndex: {type: integer, format: int64}
        lag: {type: integer, format: int64}
