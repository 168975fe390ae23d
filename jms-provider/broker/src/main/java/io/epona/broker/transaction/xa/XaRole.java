package io.epona.broker.transaction.xa;

/** This broker's role in the decision about a branch. Every branch is managed until a cross-shard prepare. */
enum XaRole {
    /** Plain XA: a transaction manager decides the branch. */
    MANAGED,
    /** The lowest shard of a cross-shard transaction, whose commit is the decision. */
    COORDINATOR,
    /** Any other shard of a cross-shard transaction, which follows the coordinator. */
    PARTICIPANT
}
