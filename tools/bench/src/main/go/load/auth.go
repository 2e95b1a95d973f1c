package main

import (
	"fmt"
	"time"

	"go.etcd.io/etcd/clientv3"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

const root, user = "root", "user"

var authCalls = []call{
	define("auth-put", "put with auth on, and %s permissions", 10, func(f *fixture) step {
		client := f.logInUser()
		return whole(func() { must(client.Put(f.ctx, key(0), randomValue(smallValueBytes))) })
	}),
	define("auth-get", "get with auth on, and %s permissions", 10, func(f *fixture) step {
		f.fill(1, smallValueBytes)
		client := f.logInUser()
		return whole(func() { expect("pairs", len(must(client.Get(f.ctx, key(0))).Kvs), 1) })
	}),
	define("login-again", "Authenticate, repeated", 0, func(f *fixture) step {
		f.enableAuth()
		return whole(func() { f.authenticate(user, user) })
	}),
	define("login-first", "Authenticate, with a new password", 0, func(f *fixture) step {
		administrator, changes := f.enableAuth(), 0
		return func() time.Duration {
			changes++
			must(administrator.UserChangePassword(f.ctx, user, fmt.Sprint(changes)))
			return timed(func() { f.authenticate(user, fmt.Sprint(changes)) })
		}
	}),
	define("auth-toggle", "AuthEnable and AuthDisable", 0, func(f *fixture) step {
		f.addUsers()
		return func() time.Duration {
			enabling := timed(func() { must(f.AuthEnable(f.ctx)) })
			administrator := f.logIn(root)
			defer administrator.Close()
			return enabling + timed(func() { must(administrator.AuthDisable(f.ctx)) })
		}
	}),
	define("user-change", "UserAdd, UserChangePassword and UserDelete", 0, func(f *fixture) step {
		return whole(func() {
			must(f.UserAdd(f.ctx, user, user))
			must(f.UserChangePassword(f.ctx, user, root))
			must(f.UserDelete(f.ctx, user))
		})
	}),
	define("role-change", "RoleAdd, grant and revoke of a permission and of the role, and RoleDelete", 0, func(f *fixture) step {
		f.addUsers()
		return whole(func() {
			const role = "other"
			must(f.RoleAdd(f.ctx, role))
			f.permit(role, key(0))
			must(f.UserGrantRole(f.ctx, user, role))
			must(f.UserRevokeRole(f.ctx, user, role))
			must(f.RoleRevokePermission(f.ctx, role, key(0), ""))
			must(f.RoleDelete(f.ctx, role))
		})
	}),
	define("auth-read", "UserGet, UserList, RoleList and RoleGet of %s permissions", 10, func(f *fixture) step {
		f.addUsers()
		return whole(func() {
			expect("roles", len(must(f.UserGet(f.ctx, user)).Roles), 1)
			expect("users", len(must(f.UserList(f.ctx)).Users), 2)
			expect("roles", len(must(f.RoleList(f.ctx)).Roles), 2)
			expect("permissions", len(must(f.RoleGet(f.ctx, user)).Perm), f.Size)
		})
	}),
}

// addUsers adds root and a user, each with a role of that name. The user's has the call's size.
func (f *fixture) addUsers() {
	for _, name := range []string{root, user} {
		must(f.UserAdd(f.ctx, name, name))
		must(f.RoleAdd(f.ctx, name))
		must(f.UserGrantRole(f.ctx, name, name))
	}
	for i := 0; i < f.Size; i++ {
		f.permit(user, key(i))
	}
	f.undo = f.removeUsers
}

func (f *fixture) removeUsers() {
	for _, name := range []string{root, user} {
		must(f.UserDelete(f.ctx, name))
		must(f.RoleDelete(f.ctx, name))
	}
}

func (f *fixture) permit(role, key string) {
	must(f.RoleGrantPermission(f.ctx, role, key, "", clientv3.PermissionType(clientv3.PermReadWrite)))
}

// enableAuth returns root's client.
func (f *fixture) enableAuth() *clientv3.Client {
	f.addUsers()
	must(f.AuthEnable(f.ctx))
	f.undo = func() {
		must(f.logIn(root).AuthDisable(f.ctx))
		f.removeUsers()
	}
	return f.logIn(root)
}

func (f *fixture) logInUser() *clientv3.Client {
	f.enableAuth()
	return f.logIn(user)
}

func (f *fixture) logIn(name string) *clientv3.Client {
	config := f.config(0)
	config.Username, config.Password = name, name
	return f.open(config)
}

func (f *fixture) authenticate(name, password string) {
	must(pb.NewAuthClient(f.ActiveConnection()).Authenticate(f.ctx, &pb.AuthenticateRequest{Name: name, Password: password}))
}
