package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.TransactionDecision;

/** The database of a producer of transactions. It withholds some outcomes, also until the faults end. */
final class LocalTransactions
{
    /** A check of a transaction that has not begun forbids it. */
    static TransactionDecision decide(final World world, final Sent sent, final boolean isCheck)
    {
        if (null == sent.isCommitted)
        {
            sent.isCommitted = !isCheck && world.random.nextInt(4) > 0;
        }
        if (!world.isHealed && (0 == sent.id % 5 || 0 == world.random.nextInt(4)))
        {
            return TransactionDecision.UNKNOWN;
        }
        world.note(() -> "transaction " + sent.id + " commits: " + sent.isCommitted);
        return sent.isCommitted ? TransactionDecision.COMMIT : TransactionDecision.ROLLBACK;
    }
}
