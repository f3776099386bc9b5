import "reflect-metadata";
import { Bind, Body, Controller, Injectable, Module, Post } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { Kysely, PostgresDialect } from "kysely";
import { Pool } from "pg";

@Injectable()
class Accounts {
  private readonly db = new Kysely<{ accounts: { balance: number } }>({
    dialect: new PostgresDialect({
      pool: new Pool({ connectionString: process.env.DATABASE_URL }),
    }),
  });

  deposit(amount: number): Promise<void> {
    return this.db.transaction().execute(async (tx) => {
      const read = tx.selectFrom("accounts").selectAll();
      const [account] = await (process.env.FIXED ? read.forUpdate() : read).execute();
      const balance = account.balance + amount;
      await tx.updateTable("accounts").set({ balance }).execute();
    });
  }
}

@Controller("deposits")
class DepositsController {
  constructor(private readonly accounts: Accounts) {}

  @Post()
  @Bind(Body("amount"))
  create(amount: number): Promise<void> {
    return this.accounts.deposit(amount);
  }
}

@Module({ controllers: [DepositsController], providers: [Accounts] })
class AppModule {}

void NestFactory.create(AppModule).then((app) => app.listen(3000));
