create table if not exists orders (id bigint auto_increment primary key, taken timestamp with time zone not null);
create table if not exists shipments (id bigint not null, token char(38) not null);
create table if not exists prices (item int primary key, cents int not null);
